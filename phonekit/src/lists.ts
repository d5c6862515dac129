// The public types of the directory, the queue status and the call history.
import type { Flag } from "./types.js";

export interface PauseReason {
  /** The `pauseCause` to send. */
  name: string;
  title: string;
}

export interface Colleague {
  agentNo: string;
  agentName: string;
  activity: "signed_off" | "ready" | "paused" | "ringing" | "talking" | "wrap_up";
  pauseCause: string;
  /** The title of the account's own pause reason. */
  pauseTitle: string;
  statusSeconds: string;
  /** Empty if the colleague can take a call. */
  unavailableCause: "signed_out" | "paused" | "busy" | "unreachable" | "";
  /** The colleague's call. Only supervisors receive it. */
  conversationSid: string;
}

export interface QueueState {
  name: string;
  title: string;
  isOpen: Flag;
  waiting: string;
  longestWaitSeconds: string;
  free: string;
  onDuty: string;
}

export interface Directory {
  agents: Colleague[];
  queues: QueueState[];
  /** The matches on all pages. */
  agentCount: string;
  queueCount: string;
}

/** Covers the agent's own queues. */
export interface QueueStatus {
  waiting: string;
  longestWaitSeconds: string;
  queues: QueueState[];
  /** The agent's own totals. Absent while the database is slow. */
  today?: { calls: string; missed: string; talkSeconds: string };
}

export interface AgentNote {
  agentNo: string;
  agentName: string;
  disposition: string;
  note: string;
}

export interface PastCall {
  conversationSid: string;
  direction: "inbound" | "outbound";
  isInternal: Flag;
  /** `yyyyMMddHHmmss` in the account's time zone. */
  startTime: string;
  /** RFC 3339. */
  startedAt: string;
  isAnswered: Flag;
  isMissed: Flag;
  talkSeconds: string;
  /** For `callOut`. Empty if the party cannot be called back. */
  userNumber: string;
  userNumberShown: string;
  queueTitle: string;
  /** The call's agents, for display. */
  agents: string;
  notes: AgentNote[];
  /** This agent's own. */
  disposition: string;
  /** This agent's own. */
  note: string;
  /** The choices for `disposition`. Absent in `customerHistory`. */
  dispositions?: string[];
}

export interface CallHistory {
  /** Newest first. */
  calls: PastCall[];
  /** Empty on the last page. */
  nextCursor: string;
}

export interface CustomerHistory {
  conversationSid: string;
  /** The customer's earlier calls, newest first. */
  calls: PastCall[];
  /** What colleagues have written on this call. */
  notes: AgentNote[];
}
