import { element, setText } from "../dom.js";
import { currentConversation, isBusy, isIncoming, type AgentState } from "../state.js";
import type { Device, Devices } from "../types.js";
import { keepingFocus } from "./focus.js";
import { guarding } from "./guard.js";
import type { Snapshot } from "./messages.js";
import { translate } from "./text.js";
import { callLabel, controls, destinations, duration, hint, type Line } from "./view.js";

export interface Model {
  snapshot?: Snapshot;
  /** The ID of the button whose panel is open, or `""`. */
  panel: string;
  error: string;
  digits: string;
  /** Operations that await a reply. */
  pending: Set<string>;
  devices?: Devices;
  /** The ID of the list whose value was changed with the keyboard and is not confirmed yet, or `""`. */
  draft: string;
}

const t = (key: string): string => translate(document.documentElement.lang === "en" ? "en" : "zh", key);
const show = (id: string, text: string): void => setText(element(id), text);

export function render(model: Model): void {
  keepingFocus(() => guarding(currentConversation(model.snapshot?.state), () => draw(model)));
}

function draw(model: Model): void {
  const draft = model.draft && element<HTMLSelectElement>(model.draft).value;
  const { snapshot, panel, devices } = model;
  const state = snapshot?.state;
  document.documentElement.lang = snapshot?.lang ?? (navigator.language.startsWith("zh") ? "zh" : "en");
  for (const [id, isShown] of Object.entries(controls(snapshot, panel))) element(id).hidden = !isShown;
  for (const button of document.querySelectorAll("button")) {
    const isPending = model.pending.has(button.dataset.sends ?? button.id) || (button.id === "answer" && snapshot?.audio === "connecting");
    // The `disabled` attribute would drop the keyboard focus.
    button.classList.toggle("disabled", isPending || (!snapshot?.isOnline && button.id !== "reconnect"));
    if (button.dataset.panel) button.setAttribute("aria-expanded", String(button.id === panel));
  }
  show("agent", snapshot ? `${state?.agentName ?? ""} ${snapshot.agentNo}` : t("title"));
  show("presence", t(state ? "signedOut" : "offline"));
  show("message", snapshot?.error ?? t(snapshot ? "connecting" : "notInitialized"));
  renderHint(model.draft ? [{ text: t("hintDraft") }] : state ? hint(state, t, snapshot.audio) : []);
  show("digits", model.digits);

  const notice = model.error || (state && !snapshot.isOnline ? t("reconnecting") : (snapshot?.warning ?? ""));
  show("notice", notice);
  Object.assign(element("notice"), { hidden: !notice, title: notice, className: model.error ? "error" : "" });
  document.body.classList.toggle("noticed", Boolean(notice));
  document.body.classList.toggle("busy", isBusy(state));
  const tone = isIncoming(state?.call) ? "ringing" : isBusy(state) ? "busy" : state?.workStatus;
  document.body.dataset.tone = snapshot?.isOnline ? tone : "";

  if (state) renderAgent(state, snapshot.audio);
  for (const kind of ["microphone", "speaker"] as const) {
    setOptions(kind, t("defaultDevice"), devices?.[`${kind}s`] ?? [], devices?.[kind]);
  }
  for (const select of document.querySelectorAll("select")) {
    select.classList.toggle("draft", select.id === model.draft);
    if (select.id === model.draft) select.value = draft;
  }
  renderTarget(panel, state);
  renderLabels();
  renderTimers(state);
  document.body.hidden = false;
}

export function renderTimers(state?: AgentState): void {
  if (!state) return;
  const now = Date.now();
  show("statusTimer", duration(state.wrapupUntil ? state.wrapupUntil - now + 999 : now - state.statusSince));
  show("callTimer", duration(now - (state.callSince ?? now)));
}

function renderHint(lines: Line[]): void {
  const node = element("hint");
  const title = lines.map(({ text, detail }) => (detail ? `${text} · ${detail}` : text)).join("\n");
  // Screen readers would announce unchanged lines again.
  if (node.title === title) return;
  node.title = title;
  const create = (tag: string, textContent = ""): HTMLElement => Object.assign(document.createElement(tag), { textContent });
  node.replaceChildren(...lines.map(({ text, detail }) => {
    const line = create("p");
    line.append(create("span", text), ...(detail ? [" ", create("b", detail)] : []));
    return line;
  }));
}

function renderAgent(state: AgentState, audio: Snapshot["audio"]): void {
  const { call, supervision, pauseCause } = state;
  const status = element<HTMLSelectElement>("status");
  status.value = state.workStatus === "ready" ? "ready" : pauseCause === "ready" ? "pause" : pauseCause || "pause";
  status.value ||= "other";
  show("otherStatus", status.value === "other" ? t(pauseCause) : "");
  show("partyNumber", supervision ? `${t("agentNo")} ${supervision.coAgentNo}` : call?.userNumberShown || t("withheld"));
  show("partyArea", call?.userArea ?? "");
  show("callState", t(callLabel(state, audio)));
  const hangup = supervision || state.secondCall ? "leave" : isIncoming(call) ? "reject" : "hangup";
  element("hangup").dataset.label = hangup;
  element("hangup").querySelector("span")?.setAttribute("data-text", hangup);
  const dispositions = (call ?? state.lastCall)?.dispositions || [];
  setOptions("disposition", t("disposition"), dispositions.map((id) => ({ id, label: id })), call ? state.disposition : state.lastDisposition);
}

function renderTarget(panel: string, state?: AgentState): void {
  const type = element<HTMLSelectElement>("targetType");
  for (const option of type.options) {
    option.hidden = option.disabled = panel === "consult" && ["queue", "flow"].includes(option.value);
    if (option.selected && option.disabled) type.value = "agentNo";
  }
  element("target").dataset.label = type.value;
  const labels = [...destinations(state, type.value).keys()];
  if (element("targets").textContent !== labels.join("")) element("targets").replaceChildren(...labels.map((label) => new Option(label, label)));
  element("targetSubmit").dataset.sends = panel;
  show("targetSubmit", t(panel));
}

function renderLabels(): void {
  for (const node of document.querySelectorAll<HTMLElement>("[data-text]")) setText(node, t(node.dataset.text ?? ""));
  for (const node of document.querySelectorAll<HTMLElement>("[data-label]")) {
    const label = t(node.dataset.label ?? "");
    node.setAttribute("aria-label", label);
    node.setAttribute(node instanceof HTMLInputElement ? "placeholder" : "title", label);
  }
}

function setOptions(id: string, emptyLabel: string, items: Device[], selected = ""): void {
  const select = element<HTMLSelectElement>(id);
  const key = JSON.stringify([emptyLabel, items]);
  // Replacing the options would close an open list.
  if (select.dataset.options !== key) {
    select.dataset.options = key;
    select.replaceChildren(new Option(emptyLabel, ""), ...items.map((item) => new Option(item.label, item.id)));
  }
  select.value = items.some((item) => item.id === selected) ? selected : "";
}
