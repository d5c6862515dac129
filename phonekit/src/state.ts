// The agent's state, derived from server events. It holds no credentials: toolbars receive it.
import type { PauseReason } from "./lists.js";
import { isRecord, parseJson, type ServerEvent } from "./protocol.js";
import type { CallEvent, InitialData, Party, StatusEvent, SuperviseEvent } from "./types.js";

/** A queue or flow that the agent can call or transfer to. */
export interface Destination {
  kind: "queue" | "flow";
  name: string;
  title: string;
}

export interface AgentState {
  destinations?: Destination[];
  agentName: string;
  isSupervisor: boolean;
  phoneType: string;
  workStatus: StatusEvent["workStatus"];
  pauseCause: string;
  statusSince: number;
  pauseReasons?: PauseReason[];
  wasForcedOut?: boolean;
  wrapupUntil?: number;
  canExtendWrapUp?: boolean;
  call?: CallEvent;
  callSince?: number;
  /** A consultation or transfer that this agent started. */
  secondCall?: CallEvent;
  /** The final event of the last one. */
  lastSecondCall?: CallEvent;
  lastCall?: CallEvent;
  /** The last call ended because its node failed. */
  wasInterrupted?: boolean;
  supervision?: SuperviseEvent;
  isHeld?: boolean;
  /** When the party who now waits was put on hold. */
  heldSince?: number;
  isMuted?: boolean;
  isConference?: boolean;
  /** The agent may hold, transfer and consult once the call is connected. */
  canControl?: boolean;
  /** Absent until the call has had a third party. */
  parties?: Party[];
  disposition?: string;
  lastDisposition?: string;
  note?: string;
  lastNote?: string;
}

const NO_CALL = {
  call: undefined, callSince: undefined, secondCall: undefined, parties: undefined, disposition: undefined,
  note: undefined, heldSince: undefined, isHeld: false, isMuted: false, isConference: false,
};

export function initialState(data: InitialData & { destinations?: string }, now: number, previous?: AgentState): AgentState {
  const { agentName, phoneType, pauseCause, pauseReasons, lastDisposition, lastNote } = data;
  const workStatus = ({ 0: "", 1: "ready", 2: "pause" } as const)[data.workStatus];
  const last = parseJson(data.lastCall);
  const lastCall = isRecord(last) ? (last as unknown as CallEvent) : undefined;
  const isSupervisor = data.isSupervisor === "1";
  const listed = parseJson(data.destinations);
  const destinations = Array.isArray(listed) ? (listed as Destination[]) : [];
  const status = { workStatus, pauseCause, pauseReasons, statusSince: now, ...statusTimers(data, now) };
  // A server that has just taken over knows no last call, but the agent may be writing its note.
  const recent = previous && !lastCall ? asLastCall(previous) : { lastCall, lastDisposition, lastNote };
  return { agentName, destinations, phoneType, isSupervisor, ...recent, ...status };
}

function asLastCall({ call, disposition, note, lastCall, lastDisposition, lastNote }: AgentState): Partial<AgentState> {
  return call ? { lastCall: call, lastDisposition: disposition, lastNote: note } : { lastCall, lastDisposition, lastNote };
}

/** The server's timers, if it sends them. */
export function statusTimers({ statusSeconds, wrapUpSeconds, extendableSeconds }: InitialData, now: number): Partial<AgentState> {
  if (!statusSeconds) return {};
  return { statusSince: secondsBefore(now, statusSeconds), ...wrapUp(wrapUpSeconds, extendableSeconds, now) };
}

function wrapUp(secondsLeft: string | undefined, extendableSeconds: string | undefined, now: number): Partial<AgentState> {
  return { wrapupUntil: Number(secondsLeft) > 0 ? now + Number(secondsLeft) * 1000 : undefined, canExtendWrapUp: Number(extendableSeconds) > 0 };
}

function secondsBefore(now: number, seconds?: string): number {
  return now - (Number(seconds) || 0) * 1000;
}

export function currentConversation(state?: AgentState): string | undefined {
  return (state?.call ?? state?.supervision)?.conversationSid;
}

export function isIncoming(call?: CallEvent): boolean {
  if (call?.callState !== "ringing") return false;
  if (call.callSubtype !== "2") return ["3", "4"].includes(call.callSubtype);
  // Subtype 2 is also the agent's own phone during callOut, which has no other agent. A rescue rings it again.
  return ["1", "2"].includes(call.callType) || Boolean(call.coAgentNo) || call.isRescued === "1";
}

export function isBusy(state?: AgentState): boolean {
  return Boolean(state?.call ?? state?.supervision);
}

export function reduce(state: AgentState, { name, data }: ServerEvent, now: number): AgentState {
  switch (name) {
    case "status":
      return {
        ...state,
        workStatus: data.workStatus,
        pauseCause: data.pauseCause,
        phoneType: data.phoneType || state.phoneType,
        statusSince: now,
        wasForcedOut: data.logoutCause === "forced",
        ...wrapUp(data.wrapupTime, data.extendableSeconds, now),
      };
    case "wrapUp":
      return { ...state, ...wrapUp(data.wrapUpSeconds, data.extendableSeconds, now) };
    case "call":
      return reduceCall(data.isHeld ? { ...state, isHeld: data.isHeld === "1" } : state, data, now);
    case "hold":
      return { ...state, isHeld: data.isHeld === "1", heldSince: data.isHeld === "1" ? secondsBefore(now, data.heldSeconds) : state.heldSince };
    case "mute":
      return { ...state, isMuted: data.isMuted === "1" };
    case "conference":
      return { ...state, isConference: true };
    case "control":
      return { ...state, canControl: true };
    case "parties": {
      const parties = parseJson(data.parties);
      if (!Array.isArray(parties) || data.conversationSid !== currentConversation(state)) return state;
      return { ...state, parties: parties.filter(isRecord) as unknown as Party[], heldSince: secondsBefore(now, data.heldSeconds) };
    }
    case "disposition":
      return {
        ...state,
        ...(data.conversationSid === state.call?.conversationSid && { disposition: data.disposition }),
        ...(data.conversationSid === state.lastCall?.conversationSid && { lastDisposition: data.disposition }),
      };
    case "note":
      return {
        ...state,
        ...(data.conversationSid === state.call?.conversationSid && { note: data.note }),
        ...(data.conversationSid === state.lastCall?.conversationSid && { lastNote: data.note }),
      };
    case "record":
      return state;
    case "supervise":
      if (data.state === "ended") return { ...state, ...NO_CALL, supervision: undefined };
      return { ...state, supervision: data, callSince: state.callSince ?? now };
  }
}

function reduceCall(state: AgentState, event: CallEvent, now: number): AgentState {
  const { call } = state;
  const hasReturned = !call && event.conversationSid === state.lastCall?.conversationSid;
  const [note, disposition] = hasReturned ? [state.lastNote, state.lastDisposition] : [state.note, state.disposition];
  if (event.callState === "idle") {
    // Only a node that has taken over completes a call that this page has already discarded.
    const wasInterrupted = hasReturned && event.eventName === "completed";
    return { ...state, ...NO_CALL, lastCall: event, lastDisposition: disposition, lastNote: note, statusSince: now, wasInterrupted };
  }
  const hasEnded = event.eventName === "completed" || event.eventName === "failed";
  // After a takeover, a consultation ends before its call, which this page has already discarded.
  if (hasEnded && !call) return state;
  // Subtype 3 also reports a transfer to this agent, directly or after being consulted.
  const isTransferOut =
    event.callSubtype === "3" && call?.callState === "connected" && state.canControl && call.callSid !== event.callSid;
  if (call && (event.callSubtype === "5" || isTransferOut)) {
    return { ...state, secondCall: hasEnded ? undefined : event, lastSecondCall: hasEnded ? event : undefined, isConference: false };
  }
  const callSince = call?.callState === event.callState ? state.callSince : secondsBefore(now, event.connectedSeconds);
  const canControl = event.canControl !== "0" && event.callSubtype !== "4";
  return { ...state, call: event, callSince, canControl, note, disposition };
}
