import { notificationPermission } from "./alerts.js";
import { Connection, REPLY_MS } from "./connection.js";
import { Drafts } from "./drafts.js";
import { Failure, failureReply, SUCCESS, success, WARNINGS, within } from "./errors.js";
import { serverUrl, type AuthData, type Params, type ServerEvent } from "./protocol.js";
import { currentConversation, initialState, isBusy, isIncoming, reduce, statusTimers, type AgentState } from "./state.js";
import { CallTarget } from "./target.js";
import type { Snapshot } from "./toolbar/messages.js";
import type { CallEvent, Events, InitialParams, Lang, Reply, WarningEvent } from "./types.js";
import { WebPhone } from "./webphone/phone.js";
import { testSound } from "./webphone/sound-test.js";

const WEB_PHONE = "3";
const NEEDS_PHONE = ["callOut", "pickup", "answer", "monitor", "whisper", "barge"];
const STATUS_CHANGES = ["ready", "pause", "logout"];
const PREPARE_MS = 8000;
const RETEST_MS = 1000;

export interface Host {
  page: string;
  lang: Lang;
  /** The address of PhoneKit.js, if a script tag loaded it. */
  scriptUrl?: string;
  emit<Name extends keyof Events>(name: Name, event: Events[Name]): void;
  changed(): void;
}

/** One `initial` call: the agent's connection, state and WebPhone on this page. */
export class Agent {
  readonly server: URL;
  readonly phone: WebPhone;
  readonly drafts: Drafts;
  private readonly ringtone: string;
  private readonly connection: Connection;
  private readonly warnings = new Map<WarningEvent["name"], string>();
  private readonly lifetime = new AbortController();
  private readonly target = new CallTarget();
  private state?: AgentState;
  private error?: string;
  private soundLevel?: number;
  private logins = 0;
  private isDialling = false;
  /** The last `callOut` got no audio. The server reports that only by pausing an agent who was ready. */
  private wasSilent = false;
  private latestCallEvent?: CallEvent;
  /** The state has been reset since `latestCallEvent`. */
  private hasReset = false;
  private started?: (reply: Reply<object>) => void;

  constructor(readonly params: InitialParams, private readonly host: Host) {
    for (const field of ["url", "appSid", "agentNo", params.token ? "token" : "pwd"] as const) {
      if (!["string", "number"].includes(typeof params[field]) || params[field] === "") throw new Failure("parameter", field);
    }
    const { appSid, agentNo, pwd, token } = params;
    const encryptNumber = String(params.encryptNumber) === "true";
    this.server = serverUrl(String(params.url), location.protocol);
    this.drafts = new Drafts(appSid, String(agentNo));
    const identity = { appSid, agentNo, encryptNumber, records: "1", page: host.page, lang: host.lang };
    this.connection = new Connection(this.server, identity, token ? { token } : { pwd }, {
      isInCall: () => isBusy(this.state),
      conn: (event) => this.emit("conn", event),
      authenticated: (data) => this.authenticated(data),
      renewed: (password, iceServers) => this.phone.heartbeat(password, iceServers),
      event: (event) => this.receive(event),
      replayed: (data, at) => this.update((state) => ({ ...state, ...statusTimers(data, at) })),
      stopped: (reason) => this.stopped(reason),
    });
    this.ringtone = new URL("../res/ringtone.wav", host.scriptUrl || `${this.server.href}PhoneKit/js/`).href;
    this.phone = new WebPhone(this.ringtone, this.connection, {
      warn: (name, isActive) => this.warn(name, isActive),
      changed: () => host.changed(),
      isDialling: () => this.isDialling,
      isConnected: () => this.state?.call?.callState === "connected",
    });
  }

  async start(): Promise<Reply<object>> {
    const options = { signal: this.lifetime.signal, capture: true };
    window.addEventListener("online", () => this.connection.probe(), options);
    document.addEventListener("resume", () => this.connection.probe(), options);
    window.addEventListener("storage", ({ key }) => key === this.drafts.key && this.host.changed(), options);
    for (const gesture of ["click", "keydown"]) window.addEventListener(gesture, () => this.phone.speaker.unblock(), options);
    const reply = new Promise<Reply<object>>((resolve) => (this.started = resolve));
    // React's StrictMode calls `destroy` straight away, and browsers log a socket that is closed while it connects.
    queueMicrotask(() => this.lifetime.signal.aborted || this.connection.open());
    this.host.changed();
    return within(REPLY_MS, reply).catch((error: Failure) => {
      this.stopped(error);
      this.emit("conn", "disconnected");
      return reply;
    });
  }

  destroy(): void {
    this.lifetime.abort();
    this.stopped(new Failure("disconnected"));
  }

  snapshot(): Snapshot {
    const { state, error, audio, soundLevel } = this;
    const warning = [...this.warnings.values()].pop();
    const browser = { audio, soundLevel, drafts: this.drafts.all(), notifications: notificationPermission() };
    return { lang: this.host.lang, agentNo: String(this.params.agentNo), isOnline: this.connection.isOnline, state, error, warning, ...browser };
  }

  async perform(op: string, given: Params): Promise<Reply<object>> {
    if (op === "testSound") return this.testSound();
    const current = currentConversation(this.state);
    const params = this.target.address(op, given, current, Date.now());
    if (op === "answer" && params.conversationSid === current) {
      if (this.phone.call?.isUnanswered) return this.phone.call.answer().then(() => success());
      // The server would start the call's audio again.
      if (this.audio === "connecting") throw new Failure("notRinging");
    }
    if (!this.connection.isOnline) throw new Failure("disconnected");
    if (op === "login" && String(params.phoneType) === WEB_PHONE) return this.loginWebPhone(params);
    if (this.usesWebPhone && (!this.phone.isAttached || !this.phone.microphone.isAvailable)) await this.preparePhone(op);
    if (op === "callOut") return this.callOut(params);
    if (op === "disposition") return this.setDisposition(params);
    if (op === "note") return this.saveNote(params);
    return this.connection.request(op, params);
  }

  private async preparePhone(op: string): Promise<void> {
    const isStatusChange = STATUS_CHANGES.includes(op);
    if (!isStatusChange && !NEEDS_PHONE.includes(op)) return;
    const { phone } = this;
    // The microphone may work again. If it does not, the server decides, because another page may have one.
    if (!phone.microphone.isAvailable) await within(RETEST_MS, phone.microphone.test()).catch(() => undefined);
    if (phone.isAttached) return;
    // The server pauses an agent who is ready before the page attaches. All three status changes wait, to stay in order.
    await within(PREPARE_MS, phone.connect()).catch((error: unknown) => isStatusChange || Promise.reject(error));
  }

  private async callOut(params: Params): Promise<Reply> {
    const wasDialling = this.isDialling;
    let reply: Reply | undefined;
    this.isDialling = !isBusy(this.state);
    try {
      return (reply = await this.connection.request("callOut", params));
    } finally {
      if (reply?.statusCode !== SUCCESS) this.isDialling &&= wasDialling;
    }
  }

  private async setDisposition(params: Params): Promise<Reply> {
    const { call, lastCall } = this.state ?? {};
    const conversationSid = String(params.conversationSid ?? (call?.callState === "connected" ? call : lastCall)?.conversationSid);
    const reply = await this.connection.request("disposition", params);
    // An older server sends no event.
    const data = { conversationSid, disposition: String(params.disposition) };
    if (reply.statusCode === SUCCESS) this.update((state) => reduce(state, { name: "disposition", data }, Date.now()));
    return reply;
  }

  private async saveNote(params: Params): Promise<Reply> {
    const reply = await this.connection.request("note", params);
    if (reply.statusCode !== SUCCESS) return reply;
    const data = { conversationSid: String(params.conversationSid), note: String(params.note) };
    this.drafts.saved(data.conversationSid, data.note);
    // Until the event arrives, the toolbar would show the previous note.
    this.update((state) => reduce(state, { name: "note", data }, Date.now()));
    return reply;
  }

  private async testSound(): Promise<Reply<object>> {
    const isInterrupted = (): boolean => isBusy(this.state) || this.lifetime.signal.aborted;
    const level = (value?: number): void => {
      this.soundLevel = value;
      this.host.changed();
    };
    if (isInterrupted()) throw new Failure("inCall");
    const peak = await testSound(this.ringtone, this.phone.microphone, { level, isInterrupted }).finally(level);
    if (isInterrupted()) throw new Failure("inCall");
    return success({ level: String(peak) });
  }

  private get audio(): Snapshot["audio"] {
    const { call } = this.phone;
    if (!call) return undefined;
    if (call.isRinging) return "ringing";
    const event = this.state?.call;
    return this.isDialling || (isIncoming(event) && event?.eventName !== "answered") ? "connecting" : undefined;
  }

  private get usesWebPhone(): boolean {
    return this.state?.phoneType === WEB_PHONE && Boolean(this.state.workStatus || isBusy(this.state));
  }

  private async loginWebPhone(params: Params): Promise<Reply> {
    const deadline = Date.now() + PREPARE_MS;
    let reply: Reply | undefined;
    this.logins++;
    try {
      await this.phone.microphone.test();
      if (!this.connection.isOnline) throw new Failure("disconnected");
      await within(deadline - Date.now(), this.phone.connect());
      reply = await this.connection.request("login", params);
      return reply;
    } finally {
      this.logins--;
      // After a success, the status event follows.
      if (reply?.statusCode !== SUCCESS) this.syncPhone();
    }
  }

  private authenticated(data: AuthData): void {
    const previous = this.state;
    if (!previous || data.isReplayed !== "1") {
      this.state = initialState(data, Date.now(), previous);
      this.hasReset = true;
      if (previous) this.emit("warning", { name: "eventsLost", message: WARNINGS.eventsLost[this.host.lang], isActive: "1" });
      this.isDialling = false;
      if (isBusy(previous)) this.releaseAudio();
    } else this.state = { ...previous, pauseReasons: data.pauseReasons };
    this.phone.configure(data, isBusy(previous));
    this.syncPhone();
    const { phoneType, workStatus, pstnNumber, sipNumber, sipPwd, wsAddr, agentName, pauseCause, isSupervisor } = data;
    const { statusSeconds = "", wrapUpSeconds = "", lastCall = "", lastDisposition = "", lastNote = "", extendableSeconds = "", pauseReasons = [] } = data;
    const shift = { statusSeconds, wrapUpSeconds, lastCall, lastDisposition, lastNote, extendableSeconds, pauseReasons };
    this.started?.(success({ phoneType, workStatus, pstnNumber, sipNumber, sipPwd, wsAddr, agentName, pauseCause, isSupervisor, ...shift }));
  }

  private receive(event: ServerEvent): void {
    if (!this.state || (event.name === "call" && this.isRepeatedEnd(event.data))) return;
    const wasBusy = isBusy(this.state);
    this.state = reduce(this.state, event, Date.now());
    if (event.name === "status") this.wasSilent &&= event.data.pauseCause === "no_audio";
    if (event.name === "call") {
      this.wasSilent = this.isDialling && this.phone.isSilent && event.data.failedSide === "agent" && event.data.failedCause === "failed";
      this.isDialling = this.hasReset = false;
      this.latestCallEvent = event.data;
    }
    if (wasBusy && !isBusy(this.state)) this.releaseAudio();
    this.syncPhone();
    this.emit(event.name, event.data);
  }

  /** A node can die between reporting the end of a call and storing it. Its successor then reports the end again. */
  private isRepeatedEnd({ callState, callSid }: CallEvent): boolean {
    const latest = this.latestCallEvent;
    return this.hasReset && callState === "idle" && latest?.callState === "idle" && latest.callSid === callSid;
  }

  private update(change: (state: AgentState) => AgentState): void {
    if (this.state) this.state = change(this.state);
    this.host.changed();
  }

  /** Covers a lost BYE. Waits, because the next call's INVITE can overtake this call's last event. */
  private releaseAudio(): void {
    const { call } = this.phone;
    this.warn("media", false);
    if (call) setTimeout(() => isBusy(this.state) || call.end(), 1000);
  }

  private syncPhone(): void {
    if (this.error) return;
    this.warn("noAudio", this.usesWebPhone && (this.wasSilent || this.state?.pauseCause === "no_audio"));
    if (!this.usesWebPhone) {
      if (this.logins === 0) this.phone.stop();
    } else if (!this.phone.isAttached) this.phone.maintain();
  }

  private stopped(reason: Reply | Failure): void {
    const reply = reason instanceof Failure ? failureReply(reason, this.host.lang) : reason;
    this.error = reply.statusMsg || reply.statusCode;
    this.state = undefined;
    this.connection.close();
    this.phone.stop();
    this.warn("noAudio", false);
    this.started?.(reply);
  }

  private warn(name: WarningEvent["name"], isActive: boolean): void {
    if (this.warnings.has(name) === isActive) return;
    const message = WARNINGS[name][this.host.lang];
    if (isActive) this.warnings.set(name, message);
    else this.warnings.delete(name);
    this.emit("warning", { name, message, isActive: isActive ? "1" : "0" });
  }

  private emit<Name extends keyof Events>(name: Name, event: Events[Name]): void {
    if (this.lifetime.signal.aborted) return;
    this.host.changed();
    this.host.emit(name, typeof event === "object" ? { ...event } : event);
  }
}
