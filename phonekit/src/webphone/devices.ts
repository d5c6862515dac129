import { Failure } from "../errors.js";
import type { Params } from "../protocol.js";
import type { Device, DeviceChoice, Devices } from "../types.js";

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
