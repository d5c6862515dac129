// Decides what the toolbar shows. Keys are the element IDs of template.html.
import { isBusy, isIncoming, type AgentState } from "../state.js";
import type { CallEvent, Party } from "../types.js";
import type { Snapshot } from "./messages.js";
import type { TextKey } from "./text.js";

type Translate = (key: TextKey) => string;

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
    answer: snapshot?.audio === "ringing" || (isIncoming(call) && call?.eventName !== "answered" && state?.phoneType === "3"),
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

export function callLabel(state: AgentState, audio?: Snapshot["audio"]): TextKey {
  const { call, supervision } = state;
  if (supervision) return supervision.state === "ringing" ? "calling" : supervision.mode;
  if (call?.callState === "connected") return connectedLabel(state);
  if (audio === "connecting") return "connectingAudio";
  if (call?.callSubtype === "3") return "incomingTransfer";
  if (call?.callSubtype === "4") return "incomingConsult";
  if (isIncoming(call)) return "incoming";
  return call?.callSubtype === "2" && call.eventName !== "answered" ? "pickUp" : "calling";
}

/** The state of the customer, whose number the toolbar shows. */
function connectedLabel({ call, secondCall, parties, isHeld, isConference, canControl }: AgentState): TextKey {
  const [customer, ...others] = parties ?? [];
  if (customer && others.length > 0) {
    if (customer.state !== "talking") return customer.state === "held" ? "customerHeld" : "calling";
    return others.some((party) => party.isWithCustomer === "1") ? "conference" : "connected";
  }
  // An older server lists no parties.
  if (secondCall && !isConference) return "customerHeld";
  if (isHeld) return "held";
  if (isConference) return "conference";
  return !customer && call?.callSubtype === "4" && !canControl ? "consulting" : "connected";
}

function partyLabel(party: Party, { call, secondCall }: AgentState): TextKey {
  if (party.state === "ringing") return secondCall?.callSubtype === "3" ? "transferring" : "calling";
  if (party.isWithCustomer === "1") return party.state === "talking" ? "partyInConference" : "partyWithCustomer";
  if (party.state === "held") return "held";
  return secondCall || call?.callSubtype === "4" ? "partyConsulting" : "partyPrivate";
}

/** One line of the footer. If space is short, `text` is cut and `detail` stays whole. */
export interface Line {
  text: string;
  detail?: string;
}

export function hint(state: AgentState, t: Translate, audio?: Snapshot["audio"]): Line[] {
  // Until this agent has answered, the list says nothing about who hears them.
  const others = isIncoming(state.call) ? [] : (state.parties ?? []).filter(({ kind }) => kind !== "customer");
  if (others.length === 0) return [{ text: audio === "connecting" && !isBusy(state) ? t("connectingAudio") : summary(state, t) }];
  return others.map((party) => ({
    text: party.kind === "agent" ? [party.agentNo, party.agentName].filter(Boolean).join(" ") : party.number || t("withheld"),
    detail: t(partyLabel(party, state)),
  }));
}

function summary(state: AgentState, t: Translate): string {
  const { call, secondCall, lastCall } = state;
  const join = (...parts: (string | undefined)[]): string => parts.filter(Boolean).join(" · ");
  const colleague = (event?: CallEvent): string | undefined => event?.coAgentNo && `${t("agentNo")} ${event.coAgentNo}`;
  if (secondCall) {
    const consultation = secondCall.eventName !== "answered" ? "calling" : state.isConference ? "conference" : "consulting";
    return join(t(secondCall.callSubtype === "3" ? "transferring" : consultation), colleague(secondCall));
  }
  if (state.isHeld) return t("hintHeld");
  if (state.isMuted) return t("hintMuted");
  // Once the list has only the customer, the other agent has left.
  const hasLeft = state.parties && !isIncoming(call);
  if (isBusy(state)) return join(call?.queue && `${t("queue")} ${call.queueTitle || call.queue}`, hasLeft ? "" : colleague(call));
  if (!state.workStatus) return t("hintSignedOut");
  if (state.pauseCause === "no_microphone" && !lastCall) return t("hintNoMicrophone");
  if (state.pauseCause === "no_audio" && !lastCall) return t("hintNoAudio");
  if (lastCall) return join(t("lastCall"), lastCall.userNumberShown, t(outcome(lastCall)));
  return t(state.workStatus === "ready" ? "hintReady" : "hintPaused");
}

function outcome(call: CallEvent): TextKey {
  const wasDialled = !isIncoming({ ...call, callState: "ringing" });
  if (wasDialled && call.failedSide === "agent" && call.failedCause !== "canceled") return "ownPhoneFailed";
  // On an incoming call, the announcement is about the agent's own phone.
  if (wasDialled && call.announcement) return `announced.${call.announcement}`;
  return call.failedCause || "completed";
}

/** The names of the queues or flows, by the label that the agent picks. */
export function destinations(state: AgentState | undefined, kind: string): Map<string, string> {
  const ofKind = state?.destinations?.filter((one) => one.kind === kind) ?? [];
  const isShared = (title: string): boolean => ofKind.filter((one) => one.title === title || one.name === title).length > 1;
  return new Map(ofKind.map(({ name, title }) => [isShared(title) ? `${title} (${name})` : title, name]));
}

export function duration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return parts.slice(seconds < 3600 ? 1 : 0).map((part) => String(part).padStart(2, "0")).join(":");
}
