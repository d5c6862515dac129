// What the host page and the toolbar frame exchange through postMessage.
import type { Params } from "../protocol.js";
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
}

export type ToHost = { phoneKit: "hello" } | { phoneKit: "invoke"; op: string; params: Params };
export type ToToolbar = { phoneKit: "state"; snapshot?: Snapshot } | { phoneKit: "reply"; op: string; reply: Reply<object> };
