import type { RTCSessionEvent } from "jssip/lib/UA.js";
import type { Connection } from "../connection.js";
import { Failure, SUCCESS } from "../errors.js";
import type { AuthData } from "../protocol.js";
import { Call } from "./call.js";
import { mediaDevices } from "./devices.js";
import { Registration } from "./registration.js";
import { Speaker, type Warn } from "./speaker.js";

/** 25 s, which is below the idle timeout of common proxies. */
const HEARTBEATS_PER_REGISTER = 5;
const MAX_RETRY_MS = 2000;

/** Keeps this page registered and attached, and receives the server's calls. */
export class WebPhone {
  readonly speaker: Speaker;
  call?: Call;
  isAttached = false;
  private isWanted = false;
  private account?: AuthData;
  private registration?: Registration;
  private connecting?: Promise<void>;
  private retryTimer?: ReturnType<typeof setTimeout>;
  private retries = 0;
  private heartbeats = 0;
  /** Counts the changes that make an `attach` in flight out of date. */
  private revision = 0;

  constructor(ringtoneUrl: string, private readonly connection: Connection, private readonly warn: Warn) {
    this.speaker = new Speaker(ringtoneUrl, warn);
  }

  configure(account: AuthData): void {
    const current = this.registration?.account;
    const hasChanged = current?.sipNumber !== account.sipNumber || current?.wsAddr !== account.wsAddr;
    // After a lost call, the SIP socket has probably died with the CTI socket. Testing it would take 5 s.
    if (hasChanged || (!this.call && !this.isAttached)) this.disconnect();
    this.account = account;
    this.registration?.setPassword(account.sipPwd);
    this.detach();
  }

  /** The server's heartbeat drives upkeep, because browsers throttle timers in background tabs. */
  heartbeat(sipPwd: string, iceServers?: RTCIceServer[]): void {
    if (this.account) this.account = { ...this.account, sipPwd, iceServers: iceServers ?? this.account.iceServers };
    this.registration?.setPassword(sipPwd);
    if (this.isWanted && (!this.isAttached || ++this.heartbeats % HEARTBEATS_PER_REGISTER === 0)) this.maintain();
  }

  /** Resolves when the page can receive calls. */
  connect(): Promise<void> {
    this.isWanted = true;
    return (this.connecting ??= this.attach().finally(() => (this.connecting = undefined)));
  }

  /** Connects in the background and retries until `stop`. */
  maintain(): void {
    this.connect().catch((error: Failure) => {
      if (!this.isWanted || !this.connection.isOnline) return;
      if (error.kind === "unsupported") return this.warn("microphone", true);
      this.retry();
      this.warn("registration", true);
    });
  }

  stop(): void {
    this.isWanted = false;
    clearTimeout(this.retryTimer);
    this.disconnect();
    for (const name of ["registration", "media", "microphone"] as const) this.warn(name, false);
  }

  async applyDevices(): Promise<void> {
    await Promise.all([this.speaker.applyDevice(), this.call?.switchMicrophone()]);
  }

  private async attach(): Promise<void> {
    // A page that cannot capture audio must not attract calls.
    mediaDevices();
    if (!this.account || !this.connection.isOnline) throw new Failure("disconnected");
    const lost = (): void => {
      if (this.registration !== registration) return;
      this.disconnect();
      this.retry();
    };
    const registration: Registration = (this.registration ??= new Registration(this.account, (event) => this.invited(event), lost));
    await registration.register().catch((error: unknown) => {
      lost();
      throw error;
    });
    while (!this.isAttached) {
      if (this.registration !== registration) throw new Failure("registration");
      const { revision } = this;
      const reply = await this.connection.request("attach", { hasAudio: this.call ? "1" : "0", ...(document.hidden && { isHidden: "1" }) });
      if (reply.statusCode !== SUCCESS) throw new Failure("registration", reply.statusMsg);
      this.isAttached = revision === this.revision;
    }
    this.retries = 0;
    clearTimeout(this.retryTimer);
    this.warn("registration", false);
  }

  private invited({ session, request }: RTCSessionEvent): void {
    this.call?.end();
    const call = (this.call = new Call(session, {
      speaker: this.speaker,
      iceServers: () => this.account?.iceServers ?? [],
      warn: this.warn,
      ended: (isLost) => {
        this.call = undefined;
        if (!isLost) return;
        this.detach();
        this.connection.probe();
        this.retry();
        this.warn("media", true);
      },
    }));
    if (/answer-after\s*=\s*0\b/i.test(request.getHeaders("Call-Info").join())) call.answer().catch(() => call.end());
    else this.speaker.ring();
  }

  private retry(): void {
    clearTimeout(this.retryTimer);
    this.retryTimer = setTimeout(() => this.maintain(), Math.min(100 * 2 ** this.retries++, MAX_RETRY_MS));
  }

  private detach(): void {
    this.isAttached = false;
    this.revision++;
  }

  /** A session cannot receive BYE once its socket is gone, so it ends too. The server calls again. */
  private disconnect(): void {
    const { registration } = this;
    this.registration = undefined;
    this.detach();
    this.call?.end();
    registration?.close();
  }
}
