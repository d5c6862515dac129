import { Failure, within } from "../errors.js";
import type { Params } from "../protocol.js";
import type { Device, DeviceChoice, Devices } from "../types.js";

const PROMPT_MS = 7000;
const choice: Partial<DeviceChoice> = {};

export function chosenDevice(kind: keyof DeviceChoice): string {
  try {
    return choice[kind] ?? localStorage.getItem(`PhoneKit.${kind}`) ?? "";
  } catch {
    return "";
  }
}

export function mediaDevices(): MediaDevices {
  if (!navigator.mediaDevices || typeof RTCPeerConnection === "undefined") throw new Failure("unsupported");
  return navigator.mediaDevices;
}

export async function listDevices(): Promise<Devices> {
  const all = await mediaDevices().enumerateDevices();
  const list = (kind: MediaDeviceKind): Device[] =>
    all.filter((device) => device.kind === kind && device.deviceId).map(({ deviceId, label }) => ({ id: deviceId, label }));
  return { microphones: list("audioinput"), speakers: list("audiooutput"), microphone: chosenDevice("microphone"), speaker: chosenDevice("speaker") };
}

export async function chooseDevices(params: Params): Promise<void> {
  const devices = await listDevices();
  const kinds = (["microphone", "speaker"] as const).filter((kind) => params[kind] != null);
  for (const kind of kinds) {
    if (params[kind] !== "" && !devices[`${kind}s`].some(({ id }) => id === params[kind])) throw new Failure("parameter", kind);
  }
  for (const kind of kinds) {
    choice[kind] = String(params[kind]);
    try {
      localStorage.setItem(`PhoneKit.${kind}`, choice[kind]);
    } catch {
      // With storage blocked, the choice lasts until the page unloads.
    }
  }
}

export function release(stream?: MediaStream): void {
  for (const track of stream?.getTracks() ?? []) track.stop();
}

async function capture(id: string): Promise<MediaStream> {
  const devices = mediaDevices();
  try {
    return await devices.getUserMedia({ audio: id ? { deviceId: { exact: id } } : true });
  } catch (error) {
    const { name } = error as Error;
    if (name === "NotAllowedError" || name === "SecurityError") throw new Failure("microphoneDenied");
    // The chosen headset may have been unplugged.
    if (id) return capture("");
    throw new Failure("microphoneUnavailable", name);
  }
}

export async function openMicrophone(): Promise<MediaStream> {
  const opening = capture(chosenDevice("microphone"));
  try {
    return await within(PROMPT_MS, opening, new Failure("microphoneDenied"));
  } catch (error) {
    // The user may still accept the permission prompt.
    opening.then(release, () => undefined);
    throw error;
  }
}

export async function checkMicrophone(): Promise<void> {
  release(await openMicrophone());
}
