// Decides what the toolbar shows. Keys are the element IDs of template.html.
import { isBusy, type AgentState } from "../state.js";
import type { CallEvent } from "../types.js";
import type { Snapshot } from "./messages.js";
import type { TextKey } from "./text.js";

export function controls(snapshot: Snapshot | undefined, panel: string): Record<string, unknown> {
  const state = snapshot?.state;
  const { call, secondCall, supervision, lastCall } = state ?? {};
  const busy = isBusy(state);
  const idle = state?.workStatus && !busy;
  const connected = call?.callState === "connected";
  const inControl = connected && !secondCall && state?.canControl;
  const speaking = (connected && call.canControl !== "0") || (supervision?.state === "connected" && supervision.mode !== "monitor");
  // A WebPhone has no keypad of its own for the flow or queue that it has called.
  const callsInternally = state?.phoneType === "3" && call?.canControl === "0";
  const consulting = !panel && secondCall?.callSubtype === "5";
  const consulted = consulting && secondCall.eventName === "answered";
  return {
    presence: !state?.workStatus,
    status: state?.workStatus,
    statusTimer: idle,
    supervise: state?.isSupervisor && state.workStatus && !call,
    devices: state && (!state.workStatus || state.phoneType === "3"),
    logout: idle,
    message: !state,
    reconnect: snapshot?.error,
    loginForm: state && !state.workStatus && !busy,
    dialForm: idle,
    party: busy,
    holdCall: inControl && !state?.isHeld,
    retrieveCall: inControl && state?.isHeld,
    mute: speaking && !state?.isMuted,
    unmute: speaking && state?.isMuted,
    keypad: idle || (connected && state?.canControl) || callsInternally,
    transfer: inControl,
    consult: inControl,
    answer: isIncoming(call) && call?.eventName !== "answered" && state?.phoneType === "3",
    bridge: isIncoming(call) && call?.eventName === "answered",
    hangup: busy,
    hint: !panel,
    redial: !panel && idle && lastCall?.userNumber,
    consultCancel: consulting,
    conference: consulted && !state?.isConference,
    consultComplete: consulted,
    disposition: !panel && (inControl || (idle && lastCall?.eventName === "completed")) && (call ?? lastCall)?.dispositions?.length,
    keys: panel === "keypad",
    digits: panel === "keypad",
    targetForm: panel === "transfer" || panel === "consult",
    superviseForm: panel === "supervise",
    devicesForm: panel === "devices",
  };
}

export function isIncoming(call?: CallEvent): boolean {
  if (call?.callState !== "ringing") return false;
  if (call.callSubtype !== "2") return ["3", "4"].includes(call.callSubtype);
  // Subtype 2 is also the agent's own phone during callOut, which has no other agent.
  return ["1", "2"].includes(call.callType) || Boolean(call.coAgentNo);
}

export function callLabel({ call, supervision, isHeld, isConference }: AgentState): TextKey {
  if (supervision) return supervision.state === "ringing" ? "calling" : supervision.mode;
  if (isConference) return "conference";
  if (call?.callState === "connected") return isHeld ? "held" : "connected";
  if (call?.callSubtype === "3") return "incomingTransfer";
  if (call?.callSubtype === "4") return "incomingConsult";
  if (isIncoming(call)) return "incoming";
  return call?.callSubtype === "2" && call.eventName !== "answered" ? "pickUp" : "calling";
}

export function hint(state: AgentState, t: (key: TextKey) => string): string {
  const { call, secondCall, lastCall } = state;
  const join = (...parts: (string | undefined)[]): string => parts.filter(Boolean).join(" · ");
  const colleague = (event?: CallEvent): string | undefined => event?.coAgentNo && `${t("agentNo")} ${event.coAgentNo}`;
  if (secondCall) {
    const consultation = secondCall.eventName !== "answered" ? "calling" : state.isConference ? "conference" : "consulting";
    return join(t(secondCall.callSubtype === "3" ? "transferring" : consultation), colleague(secondCall));
  }
  if (state.isHeld) return t("hintHeld");
  if (state.isMuted) return t("hintMuted");
  if (isBusy(state)) return join(call?.queue && `${t("queue")} ${call.queue}`, colleague(call));
  if (!state.workStatus) return t("hintSignedOut");
  if (lastCall) return join(t("lastCall"), lastCall.userNumberShown, t(lastCall.failedCause || "completed"));
  return t(state.workStatus === "ready" ? "hintReady" : "hintPaused");
}

export function duration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return parts.slice(seconds < 3600 ? 1 : 0).map((part) => String(part).padStart(2, "0")).join(":");
}
