// The agent's queues and totals.
import { create, element, setChildren, show } from "../../dom.js";
import type { QueueStatus } from "../../lists.js";
import { join, seconds } from "../format.js";
import { model, t } from "../model.js";
import { Query } from "../query.js";

const REFRESH_MS = 5000;
export const queuesQuery = new Query<QueueStatus>("queueStatus", REFRESH_MS);
let today: QueueStatus["today"];

export function drawQueues(): void {
  const status = model.snapshot?.isOnline ? queuesQuery.get({}) : undefined;
  const waiting = Number(status?.waiting) || 0;
  today = status && (status.today ?? today);
  const summary = status && join(`${t("waiting")} ${waiting}`, waiting > 0 && seconds(status.longestWaitSeconds));
  show("queueSummary", summary ?? t("queues"));
  element("queues").dataset.label = join(t("queues"), summary);
  for (const id of ["queues", "more"]) element(id).dataset.count = waiting ? String(waiting) : "";
  show("today", today ? join(`${t("callsToday")} ${today.calls}`, `${t("missedCall")} ${today.missed}`, `${t("talkTime")} ${seconds(today.talkSeconds)}`) : "");
  show("queuesStatus", queuesQuery.error || t(!status ? "loading" : status.queues.length === 0 ? "noQueues" : ""));
  setChildren(element("queueRows"), (status?.queues ?? []).map((queue) => {
    const name = join(queue.title || queue.name, queue.isOpen === "0" && t("closed"));
    const cells = [name, queue.waiting, seconds(queue.longestWaitSeconds), queue.free, queue.onDuty];
    return create("tr", Number(queue.waiting) > 0 ? "warn" : "", ...cells.map((text) => create("td", "", text)));
  }));
}
