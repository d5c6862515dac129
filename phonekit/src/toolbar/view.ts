// Decides what the toolbar shows. Keys are the element IDs of template.html.
import type { PastCall } from "../lists.js";
import { isBusy, isIncoming, type AgentState } from "../state.js";
import type { CallEvent, Party } from "../types.js";
import { agentLabel, join, seconds } from "./format.js";
import type { Choice } from "./forms.js";
import type { Snapshot } from "./messages.js";
import { isTextKey, type TextKey } from "./text.js";

type Translate = (key: string) => string;

const DEFAULT_PAUSES = ["break", "meal", "meeting", "training"];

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
  const hasLists = state && snapshot.drafts;
  const hasFooter = panel !== "keypad" && panel !== "more";
  const wrappingUp = hasLists && idle && state.pauseCause === "wrapup";
  const consulting = hasFooter && secondCall?.callSubtype === "5";
  const consulted = consulting && secondCall.eventName === "answered";
  return {
    presence: !state?.workStatus,
    status: state?.workStatus,
    statusTimer: idle,
    more: state,
    queues: hasLists,
    notes: hasLists,
    directory: hasLists,
    history: hasLists,
    supervise: state?.isSupervisor,
    devices: state,
    logout: idle,
    message: !state,
    reconnect: snapshot?.error,
    loginForm: state && !state.workStatus && !busy,
    dialForm: idle,
    party: busy,
    vipMark: call?.isVip === "1",
    // It stands beside the customer's number, so it must not time a held colleague.
    holdTime: state?.heldSince && (state.isHeld || (state.canControl && state.parties?.[0]?.state === "held")),
    extendWrapUp: wrappingUp && state.canExtendWrapUp,
    endWrapUp: wrappingUp,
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
    hint: hasFooter,
    redial: hasFooter && idle && lastCall?.userNumber,
    consultCancel: consulting,
    transferCancel: hasLists && hasFooter && secondCall?.callSubtype === "3",
    swap: hasLists && consulted && !state.isConference,
    conference: consulted && !state?.isConference,
    consultComplete: consulted,
    disposition: hasFooter && (inControl || idle) && (call ?? lastCall)?.dispositions?.length,
    keys: panel === "keypad",
    digits: panel === "keypad",
  };
}

/** The status list and its value. A pause that the agent cannot choose, such as wrap-up, is a hidden entry. */
export function statuses({ workStatus, pauseCause, pauseReasons }: AgentState, t: Translate): [Choice[], string] {
  const reasons = pauseReasons?.length ? pauseReasons : DEFAULT_PAUSES.map((name) => ({ name, title: "" }));
  // The prefix separates a reason that is named `ready` from the status.
  const choices: Choice[] = [
    { id: "ready", label: t("ready") },
    { id: "pause:", label: t("pause") },
    ...reasons.map(({ name, title }) => ({ id: `pause:${name}`, label: title || t(name) })),
  ];
  const value = workStatus === "ready" ? "ready" : `pause:${pauseCause === "ready" ? "" : pauseCause}`;
  return [choices.some(({ id }) => id === value) ? choices : [...choices, { id: value, label: t(pauseCause), isHidden: true }], value];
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
    text: party.kind === "agent" ? agentLabel(party) : party.number || t("withheld"),
    detail: t(partyLabel(party, state)),
  }));
}

function summary(state: AgentState, t: Translate): string {
  const { call, secondCall, lastCall } = state;
  const colleague = (event?: CallEvent): string | undefined => event?.coAgentNo && `${t("agentNo")} ${event.coAgentNo}`;
  if (secondCall) {
    const consultation = secondCall.eventName !== "answered" ? "calling" : state.isConference ? "conference" : "consulting";
    return join(t(secondCall.callSubtype === "3" ? "transferring" : consultation), colleague(secondCall));
  }
  if (state.isHeld) return t("hintHeld");
  if (state.isMuted) return t("hintMuted");
  // Once the list has only the customer, the other agent has left.
  const hasLeft = state.parties && !isIncoming(call);
  if (isBusy(state)) return join(call && callFacts(call, t), hasLeft ? "" : colleague(call));
  if (!state.workStatus) return t(state.wasForcedOut ? "hintForcedOut" : "hintSignedOut");
  if (state.pauseCause === "no_microphone" && !lastCall) return t("hintNoMicrophone");
  if (state.pauseCause === "no_audio" && !lastCall) return t("hintNoAudio");
  if (lastCall) return join(t("lastCall"), lastCall.userNumberShown, t(state.wasInterrupted ? "interrupted" : outcome(lastCall)));
  return t(state.workStatus === "ready" ? "hintReady" : "hintPaused");
}

export function callFacts({ queue, queueTitle, dialledNumber, waitSeconds }: CallEvent, t: Translate): string {
  return join(queue && `${t("queue")} ${queueTitle || queue}`, waitSeconds && `${t("waited")} ${seconds(waitSeconds)}`, dialledNumber && `${t("dialled")} ${dialledNumber}`);
}

/** Why the party that the agent called was not reached, if that is known. */
export function failure({ announcement, failReason }: CallEvent): TextKey | undefined {
  return [`announced.${announcement}`, `fail.${failReason}`].find(isTextKey);
}

export function pastOutcome({ direction, isMissed, isAnswered, talkSeconds }: PastCall, t: Translate): string {
  return isMissed === "1" ? t("missedCall") : join(t(direction), isAnswered === "1" ? seconds(talkSeconds) : t("notAnswered"));
}

function outcome(call: CallEvent): TextKey {
  if (call.isForced === "1") return "endedBySupervisor";
  if (call.failReason === "answered_elsewhere") return "fail.answered_elsewhere";
  const wasDialled = !isIncoming({ ...call, callState: "ringing" });
  if (wasDialled && call.failedSide === "agent" && call.failedCause !== "canceled") return "ownPhoneFailed";
  // On an incoming call, the reason is about the agent's own phone.
  return (wasDialled && failure(call)) || call.failedCause || "completed";
}

/** The names of the queues or flows, by the label that the agent picks. */
export function destinations(state: AgentState | undefined, kind: string): Map<string, string> {
  const ofKind = state?.destinations?.filter((one) => one.kind === kind) ?? [];
  const isShared = (title: string): boolean => ofKind.filter((one) => one.title === title || one.name === title).length > 1;
  return new Map(ofKind.map(({ name, title }) => [isShared(title) ? `${title} (${name})` : title, name]));
}
