// Decides which rows the directory lists, and what can be done with each.
import type { Colleague, Directory, QueueState } from "../../lists.js";
import { isBusy, type AgentState } from "../../state.js";
import { agentLabel, join, seconds } from "../format.js";
import type { Row } from "../listbox.js";

type Translate = (key: string) => string;

export interface Target extends Row {
  /** The parameter of `transfer` that takes `value`. */
  kind: "agentNo" | "number" | "queue" | "flow";
  value: string;
  colleague?: Colleague;
}

/** A shorter number that matches no colleague is more likely a mistyped agent number. */
const MIN_PHONE_DIGITS = 5;

const target = (kind: Target["kind"], value: string, label: string, detail: string): Target => ({ key: `${kind}:${value}`, kind, value, label, detail });

function colleagueRow(colleague: Colleague, t: Translate): Target {
  const { agentNo, activity, pauseTitle, pauseCause, statusSeconds, unavailableCause } = colleague;
  const status = activity === "paused" ? pauseTitle || t(pauseCause || "pause") : t(`activity.${activity}`);
  const detail = activity === "signed_off"
    ? t("signedOut")
    : join(status, unavailableCause === "unreachable" && t("fail.unreachable"), statusSeconds && seconds(statusSeconds));
  const tone = !unavailableCause ? "good" : activity === "signed_off" ? undefined : "warn";
  return { ...target("agentNo", agentNo, agentLabel(colleague), detail), tone, colleague };
}

function queueRow({ name, title, isOpen, waiting, free }: QueueState, t: Translate): Target {
  const detail = join(t("queue"), isOpen === "0" ? t("closed") : `${t("waiting")} ${waiting} · ${t("free")} ${free}`);
  return { ...target("queue", name, title || name, detail), tone: isOpen !== "0" && Number(free) > 0 ? "good" : "warn" };
}

/** `panel` is the purpose. Without a `directory`, targets can still be typed. An exact match comes first. */
export function targets(panel: string, text: string, directory: Directory | undefined, state: AgentState, t: Translate): Target[] {
  const rows = directory?.agents.map((colleague) => colleagueRow(colleague, t)) ?? [];
  if (panel === "transfer" || panel === "directory") {
    const others = (state.destinations ?? []).filter(({ kind, name, title }) =>
      (kind === "flow" || !directory) && `${name} ${title}`.toLowerCase().includes(text.toLowerCase()));
    const places = [...(directory?.queues ?? []).map((queue) => queueRow(queue, t)), ...others.map(({ kind, name, title }) => target(kind, name, title, t(kind)))];
    const isShared = (row: Target): boolean => places.some((other) => other !== row && other.kind === row.kind && other.label === row.label);
    rows.push(...places.map((row) => (isShared(row) ? { ...row, label: `${row.label} (${row.value})` } : row)));
  }
  const isExact = (row: Target): boolean => [row.value, row.label, row.colleague?.agentName].includes(text);
  if (text) rows.sort((one, other) => Number(isExact(other)) - Number(isExact(one)));

  const number = text.replace(/[\s()-]/g, "");
  if (!/^\+?\d+$/.test(number) || rows.some(isExact)) return rows;
  const isShort = number.length < MIN_PHONE_DIGITS;
  const agent = !directory || (isShort && rows.length === 0) ? [target("agentNo", number, number, t("agentNo"))] : [];
  const phone = panel === "supervise" ? [] : [target("number", number, number, t("number"))];
  return isShort ? [...rows, ...agent, ...phone] : [...rows, ...phone, ...agent];
}

/** Which buttons apply to the chosen row. */
export function actions(row: Target | undefined, panel: string, state: AgentState): Record<string, unknown> {
  const activity = row?.colleague?.activity;
  const isIdle = state.workStatus && !isBusy(state);
  const canJoin = row && (activity ?? "talking") === "talking" && state.workStatus && !state.call;
  return {
    targetSubmit: row && (panel !== "directory" || isIdle),
    pickup: isIdle && activity === "ringing",
    monitor: canJoin,
    whisper: canJoin,
    barge: canJoin,
    forceHangup: row?.colleague?.conversationSid,
    forceLogout: activity && activity !== "signed_off",
  };
}
