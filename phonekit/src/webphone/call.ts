import type { RTCSession } from "jssip/lib/RTCSession.js";
import { Failure } from "../errors.js";
import { openMicrophone, release } from "./devices.js";
import { Quality } from "./quality.js";
import type { Speaker, Warn } from "./speaker.js";

const STATS_MS = 2000;
/** Browsers take up to 30 s to declare failure, which is as long as the server keeps the call. */
const DISCONNECTED_MS = 2000;
const NETWORK_CAUSES = ["RTP Timeout", "Connection Error", "Request Timeout", "No ACK"];

interface Context {
  speaker: Speaker;
  /** Read at the answer, because TURN credentials can expire while the call rings. */
  iceServers(): RTCIceServer[];
  warn: Warn;
  /** `isLost`: the network failed, and the server should call again. */
  ended(isLost: boolean): void;
}

/** One SIP session and its audio. */
export class Call {
  private phase: "ringing" | "answering" | "answered" | "ended" = "ringing";
  private microphone?: MediaStream;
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

  async answer(): Promise<void> {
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
    this.context.speaker.stop();
    try {
      this.session.answer({ mediaStream: this.microphone, pcConfig: { iceServers: this.context.iceServers() } });
    } catch (error) {
      this.end();
      throw error;
    }
  }

  async switchMicrophone(): Promise<void> {
    if (this.phase !== "answered") return;
    const track = await this.capture();
    if (track) await this.session.connection.getSenders()[0]?.replaceTrack(track);
  }

  end(isLost = false): void {
    if (this.phase === "ended") return;
    this.phase = "ended";
    clearInterval(this.statsTimer);
    clearTimeout(this.lossTimer);
    release(this.microphone);
    this.context.speaker.stop();
    this.context.warn("network", false);
    // Deferred because this may run inside one of the session's own events.
    queueMicrotask(() => this.session.isEnded() || this.session.terminate());
    this.context.ended(isLost);
  }

  private async capture(): Promise<MediaStreamTrack | undefined> {
    const stream = await openMicrophone().catch((error: unknown) => {
      this.context.warn("microphone", true);
      throw error;
    });
    this.context.warn("microphone", false);
    if (this.phase === "ended") {
      release(stream);
      return undefined;
    }
    release(this.microphone);
    this.microphone = stream;
    const [track] = stream.getTracks();
    // Fires when the device is unplugged. A failure raises the warning above.
    if (track) track.onended = () => this.switchMicrophone().catch(() => undefined);
    return track;
  }

  private watch(peer: RTCPeerConnection): void {
    const { speaker, warn } = this.context;
    peer.addEventListener("track", ({ track }) => speaker.play(new MediaStream([track])));
    peer.addEventListener("connectionstatechange", () => {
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
