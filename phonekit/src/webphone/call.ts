import type { RTCSession } from "jssip/lib/RTCSession.js";
import { Failure } from "../errors.js";
import { release, type Microphone } from "./microphone.js";
import { Quality } from "./quality.js";
import type { Speaker, Warn } from "./speaker.js";

const STATS_MS = 2000;
/** Browsers take up to 30 s to declare failure, which is as long as the server keeps the call. */
const DISCONNECTED_MS = 2000;
/** Longer than the 5 s after which the server gives up on a new call, so this applies to a call that has moved. */
const CONNECT_MS = 7000;
/** How long an automatic answer may wait for the microphone in silence. */
const AUTO_ANSWER_MS = 1000;
const NETWORK_CAUSES = ["RTP Timeout", "Connection Error", "Request Timeout", "No ACK"];

interface Context {
  speaker: Speaker;
  microphone: Microphone;
  /** Read at the answer, because TURN credentials can expire while the call rings. */
  iceServers(): RTCIceServer[];
  warn: Warn;
  changed(): void;
  /** `isLost`: the network failed, and the server should call again. */
  ended(isLost: boolean): void;
}

/** One SIP session and its audio. */
export class Call {
  /** Answered, but the audio has never connected. */
  isSilent = false;
  private phase: "ringing" | "answering" | "answered" | "ended" = "ringing";
  private stream?: MediaStream;
  private hasRung = false;
  private automatic?: Promise<void>;
  private ringTimer?: ReturnType<typeof setTimeout>;
  private statsTimer?: ReturnType<typeof setInterval>;
  private lossTimer?: ReturnType<typeof setTimeout>;

  constructor(private readonly session: RTCSession, private readonly context: Context) {
    // An ICE-lite server learns our addresses from connectivity checks, so one candidate is enough.
    session.on("icecandidate", ({ ready }) => ready());
    session.on("peerconnection", ({ peerconnection }) => this.watch(peerconnection));
    const ended = ({ cause }: { cause: string }): void => this.end(NETWORK_CAUSES.includes(cause));
    session.on("ended", ended);
    session.on("failed", ended);
  }

  get isUnanswered(): boolean {
    return this.phase === "ringing" || this.phase === "answering";
  }

  get isRinging(): boolean {
    return this.hasRung && this.isUnanswered;
  }

  ring(): void {
    if (this.hasRung || !this.isUnanswered) return;
    this.hasRung = true;
    this.context.speaker.ring();
    this.context.changed();
  }

  /** Rings if the microphone is slow to open, as in a hidden Firefox tab. */
  answerAutomatically(): Promise<void> {
    this.ringTimer ??= setTimeout(() => this.ring(), AUTO_ANSWER_MS);
    return (this.automatic ??= this.accept().finally(() => (this.automatic = undefined)));
  }

  answer(): Promise<void> {
    return this.automatic ?? this.accept();
  }

  async switchMicrophone(id?: string): Promise<void> {
    if (this.phase !== "answered") return;
    const track = await this.capture(id);
    if (track) await this.session.connection.getSenders()[0]?.replaceTrack(track);
  }

  /** Moves to `device` if the current microphone is unplugged or another one. */
  follow(device?: MediaDeviceInfo): void {
    const { stream } = this;
    const [track] = stream?.getTracks() ?? [];
    const isLost = track?.readyState === "ended";
    if (!track || !(isLost || (device && device.groupId !== track.getSettings().groupId))) return;
    this.switchMicrophone(device?.deviceId).catch(() => isLost && stream === this.stream && this.context.microphone.setAvailable(false));
  }

  end(isLost = false): void {
    if (this.phase === "ended") return;
    this.phase = "ended";
    clearInterval(this.statsTimer);
    clearTimeout(this.lossTimer);
    clearTimeout(this.ringTimer);
    release(this.stream);
    this.context.speaker.stop();
    this.context.warn("network", false);
    // Deferred because this may run inside one of the session's own events.
    queueMicrotask(() => this.session.isEnded() || this.session.terminate());
    this.context.ended(isLost);
  }

  private async accept(): Promise<void> {
    if (this.phase !== "ringing") throw new Failure("notRinging");
    this.phase = "answering";
    try {
      await this.capture();
    } catch (error) {
      if (this.isUnanswered) this.phase = "ringing";
      throw error;
    }
    if (!this.isUnanswered) throw new Failure("notRinging");
    this.phase = "answered";
    this.isSilent = true;
    this.context.speaker.stop();
    try {
      this.session.answer({ mediaStream: this.stream, pcConfig: { iceServers: this.context.iceServers() } });
    } catch (error) {
      this.end();
      throw error;
    }
    this.context.changed();
  }

  private async capture(id?: string): Promise<MediaStreamTrack | undefined> {
    const stream = await this.context.microphone.open(id);
    if (this.phase === "ended") {
      release(stream);
      return undefined;
    }
    release(this.stream);
    this.stream = stream;
    const [track] = stream.getTracks();
    // Fires when the device is unplugged.
    if (track) track.onended = () => this.follow();
    return track;
  }

  private watch(peer: RTCPeerConnection): void {
    const { speaker, warn } = this.context;
    peer.addEventListener("track", ({ track }) => speaker.play(new MediaStream([track])));
    const isConnecting = (): boolean => ["new", "connecting"].includes(peer.connectionState);
    this.lossTimer = setTimeout(() => isConnecting() && warn("media", true), CONNECT_MS);
    peer.addEventListener("connectionstatechange", () => {
      if (peer.connectionState === "connected") this.isSilent = false;
      if (isConnecting() && this.isSilent) return;
      clearTimeout(this.lossTimer);
      if (peer.connectionState === "connected") warn("media", false);
      if (peer.connectionState === "failed") this.end(true);
      if (peer.connectionState === "disconnected") this.lossTimer = setTimeout(() => this.end(true), DISCONNECTED_MS);
    });
    const quality = new Quality();
    this.statsTimer = setInterval(async () => {
      const report = await peer.getStats().catch(() => undefined);
      if (report && this.phase === "answered") warn("network", quality.isPoor(report));
    }, STATS_MS);
  }
}
