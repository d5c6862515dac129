import type { RTCSessionEvent } from "jssip/lib/UA.js";
import type { Connection } from "../connection.js";
import { Failure, SUCCESS, within } from "../errors.js";
import { HandshakeTimeout } from "../handshake.js";
import type { AuthData } from "../protocol.js";
import { Call } from "./call.js";
import { mediaDevices } from "./devices.js";
import { Microphone } from "./microphone.js";
import { Registration } from "./registration.js";
import { Speaker, type Warn } from "./speaker.js";

/** 25 s, which is below the idle timeout of common proxies. */
const HEARTBEATS_PER_REGISTER = 5;
const MAX_RETRY_MS = 2000;
/** Firefox lists devices only once the tab is visible. */
const FIRST_CHECK_MS = 500;
const TOO_MANY_REQUESTS = "50001";

interface Owner {
  warn: Warn;
  /** `call` has started, ended or changed its phase. */
  changed(): void;
  /** Whether this page has sent `callOut` and had no call event yet. */
  isDialling(): boolean;
  /** Whether the agent is in a connected call, so that an INVITE only restores its audio. */
  isConnected(): boolean;
}

/** Keeps this page registered and attached, and receives the server's calls. */
export class WebPhone {
  readonly speaker: Speaker;
  readonly microphone = new Microphone({
    availabilityChanged: () => {
      this.owner.warn("microphone", !this.microphone.isAvailable);
      this.reportMicrophone();
    },
    checked: (preferred) => this.followDevices(preferred),
  });
  call?: Call;
  isAttached = false;
  private readonly handshake = new HandshakeTimeout();
  private isWanted = false;
  /** What the server assumes for this connection. */
  private isMicrophoneReported = true;
  private latestCall?: Call;
  private account?: AuthData;
  private registration?: Registration;
  private connecting?: Promise<void>;
  private retryTimer?: ReturnType<typeof setTimeout>;
  private retries = 0;
  private heartbeats = 0;
  /** Counts the changes that make an `attach` in flight out of date. */
  private revision = 0;

  constructor(ringtoneUrl: string, private readonly connection: Connection, private readonly owner: Owner) {
    this.speaker = new Speaker(ringtoneUrl, owner.warn);
  }

  /** Whether the latest call, which may have ended, was answered and never had audio. */
  get isSilent(): boolean {
    return Boolean(this.latestCall?.isSilent);
  }

  /** `isUrgent`: the agent was in a call when the connection broke. */
  configure(account: AuthData, isUrgent: boolean): void {
    const current = this.registration?.account;
    // Another stream means another server process, which knows neither the SIP socket nor its session.
    const hasChanged = (["sipNumber", "wsAddr", "stream"] as const).some((field) => current?.[field] !== account[field]);
    // After a lost call, the SIP socket has probably died with the CTI socket. Testing it would take 5 s.
    if (hasChanged || (!this.call && !this.isAttached)) this.disconnect();
    this.account = account;
    this.retries = 0;
    this.handshake.reset(isUrgent);
    this.registration?.setPassword(account.sipPwd);
    this.detach();
    this.isMicrophoneReported = true;
  }

  /** The server's heartbeat drives upkeep, because browsers throttle timers in background tabs. */
  heartbeat(sipPwd: string, iceServers?: RTCIceServer[]): void {
    if (this.account) this.account = { ...this.account, sipPwd, iceServers: iceServers ?? this.account.iceServers };
    this.registration?.setPassword(sipPwd);
    this.microphone.poll();
    this.reportMicrophone();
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
      if (error.kind === "unsupported") return this.owner.warn("microphone", true);
      this.retry();
      this.owner.warn("registration", true);
    });
  }

  stop(): void {
    this.isWanted = false;
    clearTimeout(this.retryTimer);
    this.microphone.stop();
    this.disconnect();
    for (const name of ["registration", "media", "microphone"] as const) this.owner.warn(name, false);
  }

  async applyDevices(): Promise<void> {
    await Promise.all([this.speaker.applyDevice(), this.call?.switchMicrophone()]);
  }

  private async attach(): Promise<void> {
    // A page that cannot capture audio must not attract calls.
    mediaDevices();
    if (!this.account || !this.connection.isOnline) throw new Failure("disconnected");
    const checked = within(FIRST_CHECK_MS, this.microphone.watch()).catch(() => undefined);
    const lost = (): void => {
      if (this.registration !== registration) return;
      this.disconnect();
      this.retry();
    };
    const registration: Registration = (this.registration ??= new Registration(this.account, (event) => this.invited(event), lost));
    await registration.register(this.handshake).catch((error: unknown) => {
      lost();
      throw error;
    });
    await checked;
    while (!this.isAttached) {
      if (this.registration !== registration) throw new Failure("registration");
      const { revision } = this;
      this.reportMicrophone();
      const reply = await this.connection.request("attach", { hasAudio: this.call ? "1" : "0", ...(document.hidden && { isHidden: "1" }) });
      if (reply.statusCode !== SUCCESS) throw new Failure("registration", reply.statusMsg);
      this.isAttached = revision === this.revision;
    }
    this.retries = 0;
    this.handshake.reset(false);
    clearTimeout(this.retryTimer);
    this.owner.warn("registration", false);
  }

  private invited({ session, request }: RTCSessionEvent): void {
    this.call?.end();
    const call = (this.call = this.latestCall = new Call(session, {
      speaker: this.speaker,
      microphone: this.microphone,
      iceServers: () => this.account?.iceServers ?? [],
      warn: this.owner.warn,
      changed: this.owner.changed,
      ended: (isLost) => {
        this.call = undefined;
        this.owner.changed();
        if (!isLost) return;
        this.detach();
        this.connection.probe();
        this.retry();
        this.owner.warn("media", true);
      },
    }));
    if (/answer-after\s*=\s*0\b/i.test(request.getHeaders("Call-Info").join())) this.answerAutomatically(call);
    else call.ring();
  }

  /** A call that cannot be answered rings instead. The agent's own `callOut` fails at once. */
  private answerAutomatically(call: Call): void {
    call.answerAutomatically().catch(() => (this.owner.isDialling() && !this.microphone.isAvailable ? call.end() : call.ring()));
  }

  private followDevices(microphone?: MediaDeviceInfo): void {
    const { call } = this;
    this.speaker.applyDevice().catch(() => undefined);
    if (!call || !this.microphone.isAvailable) return;
    if (!call.isUnanswered) call.follow(microphone);
    else if (call.isRinging && this.owner.isConnected()) this.answerAutomatically(call);
  }

  /** An older server refuses the operation, which does no harm. */
  private reportMicrophone(): void {
    const { isAvailable } = this.microphone;
    if (!this.isWanted || !this.connection.isOnline || isAvailable === this.isMicrophoneReported) return;
    this.isMicrophoneReported = isAvailable;
    const request = this.connection.request("microphone", { isAvailable: isAvailable ? "1" : "0" });
    void request.catch(() => undefined).then((reply) => {
      // The next heartbeat repeats a report that was dropped.
      const isDropped = !reply || reply.statusCode === TOO_MANY_REQUESTS;
      if (isDropped && this.connection.isOnline && this.microphone.isAvailable === isAvailable) this.isMicrophoneReported = !isAvailable;
    });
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
