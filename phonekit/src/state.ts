// The agent's state, derived from server events. It holds no credentials: toolbars receive it.
import type { ServerEvent } from "./protocol.js";
import type { CallEvent, InitialData, StatusEvent, SuperviseEvent } from "./types.js";

export interface AgentState {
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
  lastCall?: CallEvent;
  supervision?: SuperviseEvent;
  isHeld?: boolean;
  isMuted?: boolean;
  isConference?: boolean;
  /** The agent may hold, transfer and consult once the call is connected. */
  canControl?: boolean;
  disposition?: string;
}

const NO_CALL = { call: undefined, callSince: undefined, secondCall: undefined, isHeld: false, isMuted: false, isConference: false };

export function initialState(data: InitialData, now: number): AgentState {
  const { agentName, phoneType, pauseCause } = data;
  const workStatus = ({ 0: "", 1: "ready", 2: "pause" } as const)[data.workStatus];
  return { agentName, phoneType, pauseCause, workStatus, isSupervisor: data.isSupervisor === "1", statusSince: now };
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
    case "supervise":
      if (data.state === "ended") return { ...state, ...NO_CALL, supervision: undefined };
      return { ...state, supervision: data, callSince: state.callSince ?? now };
  }
}

function reduceCall(state: AgentState, event: CallEvent, now: number): AgentState {
  const { call } = state;
  if (event.callState === "idle") return { ...state, ...NO_CALL, lastCall: event, statusSince: now };
  const hasEnded = event.eventName === "completed" || event.eventName === "failed";
  // Subtype 3 also reports a transfer to this agent, directly or after being consulted.
  const isTransferOut =
    event.callSubtype === "3" && call?.callState === "connected" && state.canControl && call.callSid !== event.callSid;
  if (call && (event.callSubtype === "5" || isTransferOut)) {
    return { ...state, secondCall: hasEnded ? undefined : event, isConference: false };
  }
  const callSince = call?.callState === event.callState ? state.callSince : now - (Number(event.connectedSeconds) || 0) * 1000;
  const canControl = event.canControl !== "0" && event.callSubtype !== "4";
  return { ...state, call: event, callSince, canControl, disposition: call && state.disposition };
}
