import { create, element, setChildren, setText, show } from "../dom.js";
import { currentConversation, isBusy, isIncoming, type AgentState } from "../state.js";
import { keepingFocus } from "./focus.js";
import { duration, join } from "./format.js";
import { setDispositions, setOptions } from "./forms.js";
import { guarding } from "./guard.js";
import { drawLayout } from "./layout.js";
import { model, t } from "./model.js";
import { customerLine } from "./panels/customer.js";
import { drawDirectory } from "./panels/directory.js";
import { drawHistory } from "./panels/history.js";
import { drawNotes } from "./panels/notes.js";
import { drawQueues } from "./panels/queues.js";
import { drawSettings } from "./panels/settings.js";
import { isPending } from "./requests.js";
import { SHORTCUTS } from "./shortcuts.js";
import { callLabel, controls, hint, statuses, type Line } from "./view.js";

export function render(): void {
  keepingFocus(() => guarding(currentConversation(model.snapshot?.state), draw));
}

function draw(): void {
  const { snapshot, panel } = model;
  const state = snapshot?.state;
  document.body.hidden = false;
  document.documentElement.lang = snapshot?.lang ?? (navigator.language.startsWith("zh") ? "zh" : "en");
  for (const [id, isShown] of Object.entries(controls(snapshot, panel))) element(id).hidden = !isShown;
  for (const button of document.querySelectorAll("button")) {
    const isLocal = button.matches("#reconnect, #cancel, .close, nav [data-panel]");
    const isWaiting = isPending(button.dataset.sends ?? button.id) || (button.id === "answer" && snapshot?.audio === "connecting");
    // The `disabled` attribute would drop the keyboard focus. Panels disable further buttons.
    button.classList.toggle("disabled", !isLocal && (isWaiting || !snapshot?.isOnline));
    if (button.dataset.panel) button.setAttribute("aria-expanded", String(button.id === panel));
  }
  show("agent", snapshot ? `${state?.agentName ?? ""} ${snapshot.agentNo}` : t("title"));
  show("presence", t(state ? "signedOut" : "offline"));
  show("message", snapshot?.error ?? t(snapshot ? "connecting" : "notInitialized"));
  show("digits", model.digits);

  const rescue = isIncoming(state?.call) && state?.call?.isRescued === "1" && state.call.callSubtype === "2" ? t("rescueRinging") : "";
  const notice = model.notice?.text ?? (state && !snapshot.isOnline ? t("reconnecting") : (snapshot?.warning ?? rescue));
  show("notice", notice);
  Object.assign(element("notice"), { hidden: !notice, title: notice, className: model.notice?.tone ?? "" });
  document.body.classList.toggle("noticed", Boolean(notice));
  document.body.classList.toggle("busy", isBusy(state));
  const tone = isIncoming(state?.call) ? "ringing" : isBusy(state) ? "busy" : state?.workStatus;
  document.body.dataset.tone = snapshot?.isOnline ? tone : "";

  drawLayout();
  drawHint(state ? hintLines(state) : []);
  if (state) for (const part of [drawAgent, drawTimers, drawNotes, drawDirectory, drawHistory, drawQueues, drawSettings]) part(state);
  drawLabels();
}

export function drawTimers(state: AgentState): void {
  const now = Date.now();
  show("statusTimer", duration(state.wrapupUntil ? state.wrapupUntil - now + 999 : now - state.statusSince));
  show("callTimer", duration(now - (state.callSince ?? now)));
  show("holdTimer", duration(now - (state.heldSince ?? now)));
}

function hintLines(state: AgentState): Line[] {
  const customer = customerLine(state);
  const lines = model.unconfirmed ? [{ text: t("hintDraft") }] : hint(state, t, model.snapshot?.audio);
  // Who can hear whom matters more than an earlier note.
  return customer && !lines.some(({ detail }) => detail) ? [...lines, customer] : lines;
}

function drawHint(lines: Line[]): void {
  element("hint").title = lines.map(({ text, detail }) => join(text, detail)).join("\n");
  setChildren(element("hint"), lines.map(({ text, detail }) => create("p", "", create("span", "", text), " ", detail && create("b", "", detail))));
}

function drawAgent(state: AgentState): void {
  const { call, supervision } = state;
  setOptions("status", ...statuses(state, t));
  show("partyNumber", supervision ? `${t("agentNo")} ${supervision.coAgentNo}` : call?.userNumberShown || t("withheld"));
  show("partyArea", call?.userArea ?? "");
  show("callState", t(callLabel(state, model.snapshot?.audio)));
  const hangup = supervision || state.secondCall ? "leave" : isIncoming(call) ? "reject" : "hangup";
  element("hangup").dataset.label = hangup;
  element("hangup").querySelector("span")?.setAttribute("data-text", hangup);
  setDispositions("disposition", (call ?? state.lastCall)?.dispositions, call ? state.disposition : state.lastDisposition);
}

/** `data-text` is an element's text and `data-name` its accessible name. `data-label` is also its tooltip or placeholder. */
function drawLabels(): void {
  for (const node of document.querySelectorAll<HTMLElement>("[data-text]")) setText(node, t(node.dataset.text ?? ""));
  for (const node of document.querySelectorAll<HTMLElement>("[data-label], [data-name]")) {
    const label = t(node.dataset.label ?? node.dataset.name ?? "");
    const [key] = [...SHORTCUTS].find(([, buttons]) => buttons.includes(node.id)) ?? [];
    node.setAttribute("aria-label", label);
    if (key) node.setAttribute("aria-keyshortcuts", `Alt+${key}`);
    if (node.dataset.label) node.setAttribute(node.matches("input, textarea") ? "placeholder" : "title", key ? `${label} (Alt+${key})` : label);
  }
}
