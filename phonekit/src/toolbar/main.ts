// The toolbar frame. It renders the host page's state and sends it the user's actions.
import { element, isComposing } from "../dom.js";
import type { ServerEvent } from "../protocol.js";
import type { AgentState } from "../state.js";
import { closeConfirmation } from "./confirm.js";
import { join } from "./format.js";
import { onChoice, onSubmit } from "./forms.js";
import { ignoreRepeats } from "./guard.js";
import { isTall, openPanel } from "./layout.js";
import type { Snapshot } from "./messages.js";
import { model, showNotice, t } from "./model.js";
import { customerQuery } from "./panels/customer.js";
import { bindDirectory, pollDirectory } from "./panels/directory.js";
import { bindHistory, historyQuery, pollHistory } from "./panels/history.js";
import { bindNotes, keepEditing, noteChanged, saveNow, showLatestCall } from "./panels/notes.js";
import { queuesQuery } from "./panels/queues.js";
import { bindSettings, loadDevices } from "./panels/settings.js";
import { drawTimers, render } from "./render.js";
import { greet, invoke, listen } from "./requests.js";
import { onShortcut, SHORTCUTS } from "./shortcuts.js";
import { controls, destinations, failure } from "./view.js";

/** Reads are sent only on a tick, so typing cannot exceed the server's request rate. */
const TICK_MS = 250;
/** How long the server reuses its snapshot of the queues. */
const QUEUE_SNAPSHOT_MS = 500;
const field = (id: string): HTMLInputElement => element(id);
let shownAgent: string | undefined;

function receiveState(snapshot?: Snapshot): void {
  // The panels hold the previous agent's calls.
  if (snapshot && snapshot.agentNo !== (shownAgent ??= snapshot.agentNo)) return location.reload();
  const [before, after] = [model.snapshot?.state, snapshot?.state];
  if (!model.snapshot?.isOnline) for (const query of [historyQuery, queuesQuery]) query.refresh();
  model.snapshot = snapshot;
  if (after?.phoneType && after.phoneType !== before?.phoneType) field("phoneType").value = after.phoneType;
  if (!controls(snapshot, "")[model.panel]) model.panel = "";
  if (after) followCall(before, after);
}

function followCall(before: AgentState | undefined, { call, secondCall, lastSecondCall }: AgentState): void {
  if (call?.conversationSid !== before?.call?.conversationSid) {
    model.digits = "";
    if (model.unconfirmed === "disposition") model.unconfirmed = "";
    if (call) closeConfirmation();
    if (call ? !keepEditing() : model.panel === "keypad") model.panel = "";
  } else if (call && call.callState !== before?.call?.callState) keepEditing();
  // A colleague may have written a note while handing the call over.
  if (call && (call.callState !== before?.call?.callState || call.callSubtype !== before.call.callSubtype)) customerQuery.refresh();
  // The agent's own caller has joined or left a queue.
  if (call?.callState !== before?.call?.callState) queuesQuery.refresh(QUEUE_SNAPSHOT_MS);

  if (call?.isRescued === "1" && call.callState === "connected" && before?.call?.callState !== "connected") showNotice(t("rescued"), "success");
  const wasDialling = before?.secondCall && before.secondCall.eventName !== "answered";
  if (wasDialling && call && !secondCall && lastSecondCall && lastSecondCall.failReason !== "cancelled") {
    showNotice(join(t("notReached"), t(failure(lastSecondCall) ?? "")));
  }
}

function receiveEvent({ name, data }: ServerEvent): void {
  historyQuery.refresh();
  if (name === "record") queuesQuery.refresh(QUEUE_SNAPSHOT_MS);
  if (name === "note" || name === "disposition") noteChanged(data);
}

function pressShortcut(key: string): boolean {
  const available = controls(model.snapshot, "");
  const id = SHORTCUTS.get(key)?.find((id) => available[id]);
  if (!id || element(id).classList.contains("disabled")) return true;
  // A second press must not decline the next call. Other shortcuts need not wait for their button to settle.
  if (id === "hangup" && element(id).matches('[aria-disabled="true"]')) return true;
  if (id === "notes") showLatestCall();
  if (element(id).dataset.panel) openPanel(id);
  else operate(id);
  return true;
}

function operate(op: string): void {
  if (op === "answer" || op === "bridge") showLatestCall();
  if (op === "endWrapUp") saveNow();
  invoke(op);
}

function togglePanel(panel: string): void {
  if (panel === "notes") showLatestCall();
  // A tall frame shows the notes anyway.
  openPanel(model.panel === panel && !(panel === "notes" && isTall()) ? "" : panel);
  loadDevices();
}

function escape(): void {
  if (closeConfirmation()) return;
  if (!model.unconfirmed) return openPanel("");
  model.unconfirmed = "";
  render();
}

function pressKey(key: string): void {
  if (model.snapshot?.state?.call) {
    model.digits = (model.digits + key).slice(-24);
    invoke("sendDtmf", { digits: key });
  } else field("number").value += key;
}

/** The dialled text, or the name of the queue or flow with that display name. A number is never replaced. */
function dialled(): string {
  const text = field("number").value.trim();
  if (!/\p{L}/u.test(text)) return text;
  return ["queue", "flow"].map((kind) => destinations(model.snapshot?.state, kind).get(text)).find(Boolean) ?? text;
}

function tick(): void {
  if (!model.snapshot) return greet();
  const { state } = model.snapshot;
  if (!state || document.hidden) return;
  drawTimers(state);
  if (state.call || (state.lastCall && !element("notesPanel").hidden)) customerQuery.poll();
  queuesQuery.poll();
  pollDirectory();
  pollHistory();
}

model.changed = render;
document.documentElement.dataset.theme = new URLSearchParams(location.search).get("theme") ?? "";
listen((message) => {
  if (message.phoneKit === "state") receiveState(message.snapshot);
  else if (message.phoneKit === "event") receiveEvent(message.event);
  else if (message.phoneKit === "shortcut") pressShortcut(message.key);
});
window.addEventListener("resize", () => model.snapshot && render());
window.addEventListener("keydown", (event) => {
  if (isComposing(event) || event.altKey) return;
  if (event.key === "Escape") escape();
  else if (model.panel === "keypad" && /^[0-9*#]$/.test(event.key) && !(event.target as Element).matches("input, textarea")) pressKey(event.key);
});
onShortcut(pressShortcut);

ignoreRepeats();
for (const button of document.querySelectorAll("button")) {
  const { op, panel } = button.dataset;
  if (op) button.onclick = () => operate(op);
  if (panel) button.onclick = () => togglePanel(panel);
  if (button.matches(".close")) button.onclick = () => openPanel("");
}
for (const key of "123456789*0#") {
  element("keys").append(Object.assign(document.createElement("button"), { textContent: key, onclick: () => pressKey(key) }));
}
onSubmit("loginForm", () => invoke("login", { phoneType: field("phoneType").value }, loadDevices));
onSubmit("dialForm", () => invoke("callOut", { userNumber: dialled(), ifAvailable: "1" }, () => (field("number").value = "")));
element("redial").onclick = () => invoke("callOut", { userNumber: model.snapshot?.state?.lastCall?.userNumber, ifAvailable: "1" });
onChoice("status", (value) => (value === "ready" ? invoke("ready") : invoke("pause", { pauseCause: value.replace("pause:", "") })));
onChoice("disposition", (disposition) => {
  const { call, lastCall } = model.snapshot?.state ?? {};
  if (disposition) invoke("disposition", { disposition, conversationSid: (call ?? lastCall)?.conversationSid });
});
for (const bind of [bindDirectory, bindHistory, bindNotes, bindSettings]) bind();

tick();
setInterval(tick, TICK_MS);
// Gives the host time to answer before reporting that it is not initialized.
setTimeout(render, 3 * TICK_MS);
