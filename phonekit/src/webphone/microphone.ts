import { Failure, within } from "../errors.js";
import { chosenDevice, mediaDevices } from "./devices.js";

const PROMPT_MS = 7000;

interface Listener {
  availabilityChanged(): void;
  /** Devices may have come or gone. `preferred` is the microphone that a call should use. */
  checked(preferred?: MediaDeviceInfo): void;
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

/** The chosen microphone, else the system default, which browsers list first. */
async function preferredDevice(): Promise<MediaDeviceInfo | undefined> {
  const inputs = (await mediaDevices().enumerateDevices()).filter(({ kind }) => kind === "audioinput");
  const chosen = inputs.find(({ deviceId }) => deviceId === chosenDevice("microphone"));
  // Chromium's `default` is an alias, which an open track can keep on the previous device.
  return chosen ?? inputs.filter(({ groupId }) => groupId === inputs[0]?.groupId).pop();
}

/** Opens the microphone, and tracks whether it can be opened without keeping it open between calls. */
export class Microphone {
  isAvailable = true;
  private watching?: AbortController;
  private permission?: PermissionStatus;
  private checking?: Promise<void>;
  private isStale = false;

  constructor(private readonly listener: Listener) {}

  /** Follows devices and the permission until `stop`. Resolves after the first check. */
  async watch(): Promise<void> {
    if (this.watching) return;
    const { signal } = (this.watching = new AbortController());
    const changed = (): void => void this.check();
    mediaDevices().addEventListener?.("devicechange", changed, { signal });
    // Older browsers do not know this permission.
    this.permission = await navigator.permissions?.query({ name: "microphone" }).catch(() => undefined);
    this.permission?.addEventListener("change", changed, { signal });
    await this.check();
  }

  stop(): void {
    this.watching?.abort();
    this.watching = undefined;
    this.isAvailable = true;
  }

  /** No event reports that another program has released the device. Never opens a permission prompt. */
  poll(): void {
    if (!this.isAvailable && this.permission?.state !== "prompt") void this.check();
  }

  async open(id = chosenDevice("microphone")): Promise<MediaStream> {
    const opening = capture(id);
    const timeout = new Failure("microphoneDenied");
    try {
      const stream = await within(PROMPT_MS, opening, timeout);
      this.setAvailable(true);
      return stream;
    } catch (error) {
      // The user may still accept the permission prompt.
      opening.then(release, () => undefined);
      // Firefox makes a background tab wait. The microphone works once the agent returns to the tab.
      if (error !== timeout || (!document.hidden && document.hasFocus())) this.setAvailable(false);
      throw error;
    }
  }

  async test(): Promise<void> {
    release(await this.open());
  }

  setAvailable(isAvailable: boolean): void {
    if (!this.watching || isAvailable === this.isAvailable) return;
    this.isAvailable = isAvailable;
    this.listener.availabilityChanged();
  }

  /** One check runs at a time, because a browser can delay it for as long as the tab is hidden. */
  private check(): Promise<void> {
    this.isStale = true;
    return (this.checking ??= this.inspect().finally(() => (this.checking = undefined)));
  }

  private async inspect(): Promise<void> {
    while (this.isStale && this.watching) {
      this.isStale = false;
      const isDenied = this.permission?.state === "denied";
      const device = await preferredDevice().catch(() => undefined);
      // A listed device can fail to open, and a browser can hide one that works.
      const opens = (): Promise<boolean> => capture(chosenDevice("microphone")).then(release).then(() => true, () => false);
      this.setAvailable(!isDenied && ((device && this.isAvailable) || (await opens())));
      this.listener.checked(device);
    }
  }
}
