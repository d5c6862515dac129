// The toolbar frame. It renders the host page's state and sends it the user's actions.
import { element } from "../dom.js";
import { SUCCESS } from "../errors.js";
import type { Params } from "../protocol.js";
import { currentConversation } from "../state.js";
import { isCallOperation } from "../target.js";
import type { Devices, Reply } from "../types.js";
import { ignoreRepeats } from "./guard.js";
import type { Snapshot, ToHost, ToToolbar } from "./messages.js";
import { render, renderTimers, type Model } from "./render.js";
import { translate } from "./text.js";
import { controls, destinations } from "./view.js";

const ERROR_MS = 8000;
const TICK_MS = 250;
const model: Model = { panel: "", error: "", digits: "", draft: "", pending: new Set() };
const field = (id: string): HTMLInputElement => element(id);
let hostOrigin: string | undefined;
let errorTimer: ReturnType<typeof setTimeout> | undefined;

function invoke(op: string, params: Params = {}): void {
  if (!hostOrigin) return;
  // The call on screen, which can be older than the host's.
  const call = isCallOperation(op) && { conversationSid: currentConversation(model.snapshot?.state) };
  parent.postMessage({ phoneKit: "invoke", op, params: { ...call, ...params } } satisfies ToHost, hostOrigin);
  model.pending.add(op);
  model.error = "";
  render(model);
}

function showError(text: string): void {
  model.error = text;
  clearTimeout(errorTimer);
  errorTimer = setTimeout(() => {
    model.error = "";
    render(model);
  }, ERROR_MS);
}

function receiveState(snapshot?: Snapshot): void {
  const [before, after] = [model.snapshot?.state, snapshot?.state];
  model.snapshot = snapshot;
  if (after?.phoneType && after.phoneType !== before?.phoneType) field("phoneType").value = after.phoneType;
  const isAnotherCall = after?.call?.conversationSid !== before?.call?.conversationSid;
  if (isAnotherCall || !controls(snapshot, "")[model.panel]) model.panel = model.digits = "";
  if (isAnotherCall && model.draft !== "status") model.draft = "";
  const wasDialling = before?.secondCall && before.secondCall.eventName !== "answered";
  if (snapshot && wasDialling && after?.call && !after.secondCall) {
    const keys = ["notReached", ...(after.secondCallAnnouncement ? [`announced.${after.secondCallAnnouncement}`] : [])];
    showError(keys.map((key) => translate(snapshot.lang, key)).join(" · "));
  }
}

function receiveReply(op: string, reply: Reply<object>): void {
  model.pending.delete(op);
  if (reply.statusCode !== SUCCESS) showError(`${reply.statusMsg} (${reply.statusCode})`);
  else if (op === "getDevices") model.devices = reply.data as Devices;
  else if (op === "setDevices" || (op === "login" && model.panel === "devices")) invoke("getDevices");
  else if (op === "callOut") field("number").value = "";
  else if (op === model.panel) model.panel = field("target").value = "";
}

function togglePanel(panel: string): void {
  model.panel = model.panel === panel ? "" : panel;
  model.draft = "";
  if (model.panel === "devices") invoke("getDevices");
  render(model);
  document.querySelector<HTMLElement>("footer form:not([hidden]) :is(input, #microphone)")?.focus();
}

function pressKey(key: string): void {
  if (model.snapshot?.state?.call) {
    model.digits = (model.digits + key).slice(-24);
    invoke("sendDtmf", { digits: key });
  } else field("number").value += key;
}

/** Never submits the form, which a sandboxed frame may not do. Enter in a field presses the first button. */
function onSubmit(id: string, action: (button: HTMLButtonElement) => void): void {
  const form = element<HTMLFormElement>(id);
  const buttons = [...form.querySelectorAll("button")];
  const submit = (button?: HTMLButtonElement): void => {
    if (button && !button.classList.contains("disabled") && form.reportValidity()) action(button);
  };
  for (const button of buttons) Object.assign(button, { type: "button", onclick: () => submit(button) });
  form.onsubmit = (event) => event.preventDefault();
  form.onkeydown = (event) => {
    if (event.key !== "Enter" || event.isComposing || !(event.target instanceof HTMLInputElement)) return;
    event.preventDefault();
    submit(buttons[0]);
  };
}

/** Arrow keys and letters change a closed list at once. Such a value is a draft until Enter, or until the focus leaves. */
function onChoice(id: string, action: (value: string) => void): void {
  const select = element<HTMLSelectElement>(id);
  let isInKeyEvent = false;
  const choose = (): void => {
    model.draft = "";
    action(select.value);
    render(model);
  };
  const pressed = (event: KeyboardEvent): void => {
    isInKeyEvent = event.key !== "Enter" && event.key !== "Tab";
    setTimeout(() => (isInKeyEvent = false));
    if (event.key !== "Enter" || model.draft !== id) return;
    event.preventDefault();
    choose();
  };
  select.onkeydown = pressed;
  select.addEventListener("keypress", pressed);
  select.onchange = () => {
    if (!isInKeyEvent) return choose();
    model.draft = id;
    render(model);
  };
  // Deferred, because rendering can cause the blur.
  select.onblur = () => queueMicrotask(() => model.draft === id && choose());
}

/** A field's text, or the name of the queue or flow with that display name. A dialled number is never replaced. */
function destinationIn(id: string, kinds: string[]): string {
  const text = field(id).value.trim();
  if (id === "number" && !/\p{L}/u.test(text)) return text;
  return kinds.map((kind) => destinations(model.snapshot?.state, kind).get(text)).find(Boolean) ?? text;
}

function tick(): void {
  // The greeting carries no data. The host answers it once `initial` has been called.
  if (!model.snapshot) parent.postMessage({ phoneKit: "hello" } satisfies ToHost, hostOrigin ?? "*");
  renderTimers(model.snapshot?.state);
}

window.addEventListener("message", ({ source, origin, data }: MessageEvent<ToToolbar | null>) => {
  if (source !== parent || origin === "null" || origin !== (hostOrigin ?? origin)) return;
  if (data?.phoneKit === "state") receiveState(data.snapshot);
  else if (data?.phoneKit === "reply") receiveReply(data.op, data.reply);
  else return;
  hostOrigin = origin;
  render(model);
});
window.addEventListener("keydown", ({ key, target }) => {
  if (key === "Escape") togglePanel("");
  else if (model.panel === "keypad" && /^[0-9*#]$/.test(key) && target !== field("number")) pressKey(key);
});

ignoreRepeats();
for (const button of document.querySelectorAll("button")) {
  const { op, panel } = button.dataset;
  if (op) button.onclick = () => invoke(op);
  if (panel) button.onclick = () => togglePanel(panel);
}
for (const key of "123456789*0#") {
  element("keys").append(Object.assign(document.createElement("button"), { textContent: key, onclick: () => pressKey(key) }));
}
onSubmit("loginForm", () => invoke("login", { phoneType: field("phoneType").value }));
onSubmit("dialForm", () => invoke("callOut", { userNumber: destinationIn("number", ["queue", "flow"]) }));
onSubmit("targetForm", () => invoke(model.panel, { [field("targetType").value]: destinationIn("target", [field("targetType").value]) }));
onSubmit("superviseForm", (button) => invoke(button.id, { agentNo: field("supervised").value.trim() }));
element("redial").onclick = () => invoke("callOut", { userNumber: model.snapshot?.state?.lastCall?.userNumber });
element("targetType").onchange = () => render(model);
onChoice("status", (value) => (value === "ready" || value === "pause" ? invoke(value) : invoke("pause", { pauseCause: value })));
onChoice("disposition", (disposition) => {
  const { call, lastCall } = model.snapshot?.state ?? {};
  if (disposition) invoke("disposition", { disposition, conversationSid: (call ?? lastCall)?.conversationSid });
});
for (const kind of ["microphone", "speaker"]) onChoice(kind, (id) => invoke("setDevices", { [kind]: id }));

tick();
setInterval(tick, TICK_MS);
// Gives the host time to answer before reporting that it is not initialized.
setTimeout(() => render(model), 3 * TICK_MS);
