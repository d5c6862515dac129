// Reaches an agent who is working in another window. This runs in the host page, because a cross-origin
// toolbar can neither change the tab's title nor show a notification.
import { isIncoming, type AgentState } from "./state.js";
import type { AlertEvent, Lang } from "./types.js";

const TEXT = {
  incoming: { zh: "来电", en: "Incoming call" },
  paused: { zh: "已自动暂停", en: "Paused automatically" },
  signedOut: { zh: "已被班长签出", en: "Signed out by a supervisor" },
};
const AUTOMATIC_PAUSES = new Map([
  ["missed", { zh: "有来电未接听", en: "A call was missed" }],
  ["unreachable", { zh: "话机无法接通", en: "Your phone is unreachable" }],
  ["no_audio", { zh: "语音不通", en: "Audio did not connect" }],
  ["no_microphone", { zh: "麦克风不可用", en: "The microphone is unavailable" }],
]);

function alertFor(state: AgentState | undefined, lang: Lang): AlertEvent | undefined {
  const alert = (name: AlertEvent["name"], message = ""): AlertEvent => ({ name, title: TEXT[name][lang], message, isActive: "1" });
  if (!state) return undefined;
  const { call } = state;
  if (call) {
    const details = [call.isVip === "1" && "VIP", call.userNumberShown, call.queueTitle];
    return isIncoming(call) ? alert("incoming", details.filter(Boolean).join(" · ")) : undefined;
  }
  if (state.wasForcedOut) return alert("signedOut");
  const cause = AUTOMATIC_PAUSES.get(state.pauseCause);
  return cause && alert("paused", cause[lang]);
}

export function notificationPermission(): NotificationPermission {
  return globalThis.Notification?.permission ?? "denied";
}

/** The document whose title the tab shows, if this page may reach it. */
function topDocument(): Document {
  try {
    return window.top?.document ?? document;
  } catch {
    return document;
  }
}

export class Alerts {
  private active?: AlertEvent;
  private prefix = "";
  private notification?: Notification;

  constructor(private readonly emit: (event: AlertEvent) => void) {}

  /** The event is emitted even if the alert is not shown, so that a page can show its own. */
  update(state: AgentState | undefined, lang: Lang, isShown: boolean): void {
    const [previous, next] = [this.active, alertFor(state, lang)];
    if (previous?.name === next?.name && previous?.message === next?.message) return;
    this.active = next;
    this.hide();
    if (next && isShown) this.show(next);
    if (previous) this.emit({ ...previous, isActive: "0" });
    if (next) this.emit({ ...next });
  }

  hide(): void {
    // The page may have set another title since.
    if (this.prefix) topDocument().title = topDocument().title.replace(this.prefix, "");
    this.prefix = "";
    this.notification?.close();
    this.notification = undefined;
  }

  private show({ name, title, message }: AlertEvent): void {
    const top = topDocument();
    // The title has no number, because browsers store titles in their history.
    this.prefix = `【${title}】`;
    top.title = this.prefix + top.title;
    if (top.hasFocus() || notificationPermission() !== "granted") return;
    try {
      // The tag merges the notifications of several tabs.
      this.notification = new Notification(title, { body: message, tag: `PhoneKit.${name}`, requireInteraction: true });
      this.notification.onclick = () => window.focus();
    } catch {
      // Mobile browsers allow notifications only from a service worker.
    }
  }
}
