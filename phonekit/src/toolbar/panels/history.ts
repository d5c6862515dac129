// The agent's own calls, a page at a time.
import { element, show } from "../../dom.js";
import type { CallHistory, PastCall } from "../../lists.js";
import { isBusy, type AgentState } from "../../state.js";
import { dateTime, join } from "../format.js";
import { Listbox, type Row } from "../listbox.js";
import { model, t } from "../model.js";
import { Query } from "../query.js";
import { invoke } from "../requests.js";
import { pastOutcome } from "../view.js";
import { editNote } from "./notes.js";

const missedOnly = element<HTMLInputElement>("missedOnly");
const list = new Listbox<Row & { call: PastCall }>("calls", element("calls"), edit);
export const historyQuery = new Query<CallHistory>("history");
/** The cursor of each page after the first, up to the one shown. */
let cursors: string[] = [];

function edit(): void {
  if (list.chosen) editNote(list.chosen.call);
}

function turnTo(pages: string[]): void {
  cursors = pages;
  model.changed();
}

export function bindHistory(): void {
  missedOnly.onchange = () => turnTo([]);
  element("newer").onclick = () => turnTo(cursors.slice(0, -1));
  element("older").onclick = () => turnTo([...cursors, historyQuery.data?.nextCursor ?? ""]);
  element("editNote").onclick = edit;
  element("callBack").onclick = () => invoke("callOut", { userNumber: list.chosen?.call.userNumber, ifAvailable: "1" });
}

export function pollHistory(): void {
  if (element("historyPanel").hidden) historyQuery.refresh();
  else historyQuery.poll();
}

export function drawHistory(state: AgentState): void {
  if (element("historyPanel").hidden) return;
  const page = historyQuery.get({ cursor: cursors[cursors.length - 1], missed: missedOnly.checked ? "1" : "" });
  list.draw((page?.calls ?? []).map((call) => {
    const draft = model.snapshot?.drafts?.[call.conversationSid];
    return {
      call,
      key: call.conversationSid,
      label: call.userNumberShown || t("withheld"),
      detail: pastOutcome(call, t),
      tone: call.isMissed === "1" ? "bad" : undefined,
      extra: join(dateTime(call.startTime), draft !== undefined && t("unsaved"), call.queueTitle, call.disposition, draft ?? call.note),
    };
  }));
  show("historyStatus", historyQuery.error || t(!page ? "loading" : page.calls.length > 0 ? "" : page.nextCursor ? "seeOlder" : "noCalls"));
  const canCall = list.chosen?.call.userNumber && state.workStatus && !isBusy(state);
  const applies = { newer: cursors.length, older: page?.nextCursor, editNote: list.chosen, callBack: canCall };
  for (const [id, isEnabled] of Object.entries(applies)) if (!isEnabled) element(id).classList.add("disabled");
}
