// Audio devices, the sound test, notifications and the list of shortcuts.
import { create, element, setChildren, show } from "../../dom.js";
import { isBusy, type AgentState } from "../../state.js";
import type { Devices } from "../../types.js";
import { onChoice, setOptions } from "../forms.js";
import { model, t } from "../model.js";
import { invoke, isPending } from "../requests.js";
import { SHORTCUTS } from "../shortcuts.js";

const KINDS = ["microphone", "speaker"] as const;
/** Below this level, the microphone has picked up only noise. */
const AUDIBLE = 3;
let devices: Devices | undefined;
let verdict = "";

const usesAudio = (state?: AgentState): boolean => !state?.workStatus || state.phoneType === "3";

export function loadDevices(): void {
  if (model.panel === "devices" && usesAudio(model.snapshot?.state)) invoke("getDevices", {}, (data) => (devices = data as unknown as Devices));
}

export function bindSettings(): void {
  for (const kind of KINDS) onChoice(kind, (id) => invoke("setDevices", { [kind]: id }, loadDevices));
  element("testSound").onclick = () => {
    verdict = "";
    invoke("testSound", {}, ({ level }) => {
      verdict = Number(level) >= AUDIBLE ? "soundHeard" : "soundSilent";
      // Devices have names once the microphone has been allowed.
      loadDevices();
    });
  };
}

export function drawSettings(state: AgentState): void {
  if (element("devicesPanel").hidden) return;
  const { soundLevel, notifications, drafts } = model.snapshot ?? {};
  element("devicesForm").hidden = !usesAudio(state);
  for (const kind of KINDS) setOptions(kind, [{ id: "", label: t("defaultDevice") }, ...(devices?.[`${kind}s`] ?? [])], devices?.[kind]);
  element("soundTest").hidden = !usesAudio(state) || isBusy(state) || !drafts;
  Object.assign(element("soundLevel"), { hidden: soundLevel === undefined, value: soundLevel ?? 0 });
  show("soundStatus", t(!isPending("testSound") ? verdict : soundLevel === undefined ? "soundListen" : "soundSpeak"));
  element("allowNotifications").hidden = notifications !== "default";
  show("notificationStatus", notifications && notifications !== "default" ? t(`notifications.${notifications}`) : "");
  setChildren(element("shortcuts"), [...SHORTCUTS].map(([key, buttons]) => {
    const labels = buttons.filter((id) => id !== "bridge").map(t);
    return create("p", "", create("kbd", "", `Alt+${key}`), " ", labels.join(" / "));
  }));
}
