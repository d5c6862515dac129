// The agent's state, derived from server events. It holds no credentials: toolbars receive it.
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
  wrapupUntil?: number;
  call?: CallEvent;
  callSince?: number;
  /** A consultation or transfer that this agent started. */
  secondCall?: CallEvent;
  /** Why the last one failed, if the carrier announced it. */
  secondCallAnnouncement?: CallEvent["announcement"];
  lastCall?: CallEvent;
  supervision?: SuperviseEvent;
  isHeld?: boolean;
  isMuted?: boolean;
  isConference?: boolean;
  /** The agent may hold, transfer and consult once the call is connected. */
  canControl?: boolean;
  /** Absent until the call has had a third party. */
  parties?: Party[];
  disposition?: string;
  lastDisposition?: string;
}

const NO_CALL = {
  call: undefined, callSince: undefined, secondCall: undefined, parties: undefined, disposition: undefined,
  isHeld: false, isMuted: false, isConference: false,
};

export function initialState(data: InitialData & { destinations?: string }, now: number): AgentState {
  const { agentName, phoneType, pauseCause, lastDisposition } = data;
  const workStatus = ({ 0: "", 1: "ready", 2: "pause" } as const)[data.workStatus];
  const last = parseJson(data.lastCall);
  const lastCall = isRecord(last) ? (last as unknown as CallEvent) : undefined;
  const isSupervisor = data.isSupervisor === "1";
  const listed = parseJson(data.destinations);
  const destinations = Array.isArray(listed) ? (listed as Destination[]) : [];
  return { agentName, destinations, phoneType, pauseCause, workStatus, isSupervisor, lastCall, lastDisposition, statusSince: now, ...statusTimers(data, now) };
}

/** The server's timers, if it sends them. */
export function statusTimers({ statusSeconds, wrapUpSeconds }: InitialData, now: number): Partial<AgentState> {
  if (!statusSeconds) return {};
  return { statusSince: now - Number(statusSeconds) * 1000, wrapupUntil: wrapUpSeconds ? now + Number(wrapUpSeconds) * 1000 : undefined };
}

export function currentConversation(state?: AgentState): string | undefined {
  return (state?.call ?? state?.supervision)?.conversationSid;
}

export function isIncoming(call?: CallEvent): boolean {
  if (call?.callState !== "ringing") return false;
  if (call.callSubtype !== "2") return ["3", "4"].includes(call.callSubtype);
  // Subtype 2 is also the agent's own phone during callOut, which has no other agent.
  return ["1", "2"].includes(call.callType) || Boolean(call.coAgentNo);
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
        wrapupUntil: Number(data.wrapupTime) > 0 ? now + Number(data.wrapupTime) * 1000 : undefined,
      };
    case "call":
      return reduceCall(data.isHeld ? { ...state, isHeld: data.isHeld === "1" } : state, data, now);
    case "hold":
      return { ...state, isHeld: data.isHeld === "1" };
    case "mute":
      return { ...state, isMuted: data.isMuted === "1" };
    case "conference":
      return { ...state, isConference: true };
    case "control":
      return { ...state, canControl: true };
    case "parties": {
      const parties = parseJson(data.parties);
      if (!Array.isArray(parties) || data.conversationSid !== currentConversation(state)) return state;
      return { ...state, parties: parties.filter(isRecord) as unknown as Party[] };
    }
    case "disposition":
      return {
        ...state,
        ...(data.conversationSid === state.call?.conversationSid && { disposition: data.disposition }),
        ...(data.conversationSid === state.lastCall?.conversationSid && { lastDisposition: data.disposition }),
      };
    case "supervise":
      if (data.state === "ended") return { ...state, ...NO_CALL, supervision: undefined };
      return { ...state, supervision: data, callSince: state.callSince ?? now };
  }
}

function reduceCall(state: AgentState, event: CallEvent, now: number): AgentState {
  const { call } = state;
  if (event.callState === "idle") return { ...state, ...NO_CALL, lastCall: event, lastDisposition: state.disposition, statusSince: now };
  const hasEnded = event.eventName === "completed" || event.eventName === "failed";
  // Subtype 3 also reports a transfer to this agent, directly or after being consulted.
  const isTransferOut =
    event.callSubtype === "3" && call?.callState === "connected" && state.canControl && call.callSid !== event.callSid;
  if (call && (event.callSubtype === "5" || isTransferOut)) {
    return { ...state, secondCall: hasEnded ? undefined : event, secondCallAnnouncement: event.announcement, isConference: false };
  }
  const callSince = call?.callState === event.callState ? state.callSince : now - (Number(event.connectedSeconds) || 0) * 1000;
  const canControl = event.canControl !== "0" && event.callSubtype !== "4";
  return { ...state, call: event, callSince, canControl };
}
