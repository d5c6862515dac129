import type { WarningEvent } from "../types.js";
import { chime, RATE } from "./chime.mjs";
import { chosenDevice } from "./devices.js";

export type Warn = (name: WarningEvent["name"], isActive: boolean) => void;

const DOWNLOAD_MS = 1500;
/** An AudioContext that may not start reports no error. */
const START_MS = 1000;

/** Plays the ringtone or the call on the chosen output device. */
export class Speaker {
  private audio?: HTMLAudioElement;
  private synthesizer?: AudioContext;
  private timer?: ReturnType<typeof setTimeout>;

  constructor(private readonly ringtoneUrl: string, private readonly warn: Warn) {}

  /** Plays the ringtone file, which a site may replace. If it is blocked, missing or slow, synthesizes the default. */
  ring(): void {
    const audio = this.start({ src: this.ringtoneUrl, loop: true });
    audio.onerror = () => audio === this.audio && this.synthesize();
    this.timer = setTimeout(() => audio.readyState < audio.HAVE_CURRENT_DATA && this.synthesize(), DOWNLOAD_MS);
  }

  play(stream: MediaStream): void {
    this.start({ srcObject: stream });
  }

  stop(): void {
    clearTimeout(this.timer);
    this.audio?.pause();
    if (this.audio) this.audio.srcObject = null;
    this.synthesizer?.close().catch(() => undefined);
    this.audio = this.synthesizer = undefined;
    this.warn("autoplay", false);
    this.warn("playback", false);
  }

  /** Browsers may refuse playback until the user interacts with the page. */
  unblock(): void {
    const { audio, synthesizer } = this;
    if (!audio || !(audio.paused || synthesizer?.state === "suspended")) return;
    const report = (error?: Error): void => {
      if (audio !== this.audio) return;
      const isBlocked = error?.name === "NotAllowedError";
      this.warn("autoplay", isBlocked);
      // A file that fails has a fallback.
      this.warn("playback", Boolean(error && !isBlocked && audio.srcObject));
    };
    Promise.all([audio.play(), synthesizer?.resume()]).then(() => report(), report);
  }

  /** If the chosen device is gone, the default one plays. */
  async applyDevice(): Promise<void> {
    const { audio } = this;
    await audio?.setSinkId?.(chosenDevice("speaker")).catch(async (error: unknown) => {
      await audio.setSinkId("");
      throw error;
    });
  }

  /** A stream needs no download, and `media-src` does not apply to it. */
  private synthesize(): void {
    this.stop();
    try {
      const context = new AudioContext();
      const samples = chime();
      const buffer = context.createBuffer(1, samples.length, RATE);
      buffer.getChannelData(0).set(samples);
      const source = Object.assign(context.createBufferSource(), { buffer, loop: true });
      const output = context.createMediaStreamDestination();
      source.connect(output);
      source.start();
      this.start({ srcObject: output.stream }, context);
      this.timer = setTimeout(() => context.state === "suspended" && this.warn("autoplay", true), START_MS);
    } catch {
      this.warn("playback", true);
    }
  }

  private start(source: Partial<HTMLAudioElement>, synthesizer?: AudioContext): HTMLAudioElement {
    this.stop();
    const audio = (this.audio = Object.assign(new Audio(), source));
    this.synthesizer = synthesizer;
    this.applyDevice().catch(() => undefined);
    this.unblock();
    return audio;
  }
}
