// What the host page and the toolbar frame exchange through postMessage.
import type { Params, ServerEvent } from "../protocol.js";
import type { AgentState } from "../state.js";
import type { Lang, Reply } from "../types.js";

export interface Snapshot {
  lang: Lang;
  agentNo: string;
  isOnline: boolean;
  state?: AgentState;
  /** Why the connection stopped. */
  error?: string;
  warning?: string;
  /** This page's WebPhone, until the call has audio. */
  audio?: "ringing" | "connecting";
  /** The microphone's level during a sound test. */
  soundLevel?: number;
  /** Unsaved notes, by conversation. An older copy of PhoneKit.js sends none, and cannot serve the lists. */
  drafts?: Record<string, string>;
  notifications?: NotificationPermission;
}

export type ToHost = { phoneKit: "hello" } | { phoneKit: "invoke"; id?: number; op: string; params: Params };
export type ToToolbar =
  | { phoneKit: "state"; snapshot?: Snapshot }
  | { phoneKit: "reply"; id?: number; op: string; reply: Reply<object> }
  | { phoneKit: "event"; event: ServerEvent }
  | { phoneKit: "shortcut"; key: string };
