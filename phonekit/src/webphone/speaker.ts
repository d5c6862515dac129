import type { WarningEvent } from "../types.js";
import { chosenDevice } from "./devices.js";

export type Warn = (name: WarningEvent["name"], isActive: boolean) => void;

/** Plays the ringtone or the call on the chosen output device. */
export class Speaker {
  private audio?: HTMLAudioElement;

  constructor(private readonly ringtoneUrl: string, private readonly warn: Warn) {}

  ring(): void {
    this.start({ src: this.ringtoneUrl, loop: true });
  }

  play(stream: MediaStream): void {
    this.start({ srcObject: stream });
  }

  stop(): void {
    this.audio?.pause();
    if (this.audio) this.audio.srcObject = null;
    this.audio = undefined;
    this.warn("autoplay", false);
  }

  /** Browsers may refuse playback until the user interacts with the page. */
  unblock(): void {
    const { audio } = this;
    if (!audio?.paused) return;
    audio.play().then(
      () => this.warn("autoplay", false),
      (error: Error) => audio === this.audio && this.warn("autoplay", error.name === "NotAllowedError"),
    );
  }

  async applyDevice(): Promise<void> {
    await this.audio?.setSinkId?.(chosenDevice("speaker"));
  }

  private start(source: Partial<HTMLAudioElement>): void {
    this.stop();
    this.audio = Object.assign(new Audio(), source);
    // If the chosen device is gone, the default one plays.
    this.applyDevice().catch(() => undefined);
    this.unblock();
  }
}
