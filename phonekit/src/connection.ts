import { Failure, SUCCESS, within } from "./errors.js";
import { HandshakeTimeout } from "./handshake.js";
import { parseMessage, READS, type AuthData, type Params, type Renewal, type ServerEvent } from "./protocol.js";
import type { ConnEvent, Reply } from "./types.js";

/** Leaves a margin within the 10 s promised for every callback. */
export const REPLY_MS = 9500;
const PROBE_MS = 4000;
/** Two missed heartbeats. */
const SILENCE_MS = 12_000;
/** With `PROBE_MS`, about as long as a cluster takes to replace a frozen node. */
const CALL_SILENCE_MS = 3000;
const MAX_RETRY_MS = 2000;
const CALL_RETRY_MS = 1000;
/** These last until a cluster has replaced a dead node. Browsers delay a page's sockets after many more failures. */
const CALL_RETRIES = 12;
/** Requests that never delay the server's reply to `ping` for long. */
const NON_BLOCKING: string[] = ["ping", ...READS];
const RESUME_TOKEN_MS = 23.9 * 3600_000;
const MAX_PENDING = 64;
const MAX_FRAME_BYTES = 8192;
/** Token expired, origin not allowed, wrong credentials. */
const FINAL_CODES = ["10005", "10006", "10009"];

export interface Listener {
  /** During a call, a customer is waiting, so a failed server is detected and replaced sooner. */
  isInCall(): boolean;
  conn(event: ConnEvent): void;
  authenticated(data: AuthData): void;
  renewed(sipPwd: string, iceServers?: RTCIceServer[]): void;
  event(event: ServerEvent): void;
  /** The missed events have been delivered. `data` is the reply to `auth`, which arrived at the time `at`. */
  replayed(data: AuthData, at: number): void;
  /** The connection has closed and will not be retried. */
  stopped(reason: Reply | Failure): void;
}

/** The CTI socket: authenticates, matches replies, reconnects and resumes the event stream. */
export class Connection {
  private socket?: WebSocket;
  private phase: "connecting" | "authenticating" | "online" | "waiting" | "closed" = "waiting";
  private readonly pending = new Map<number, { op: string; resolve(reply: Reply): void; reject(error: Failure): void }>();
  private readonly handshake = new HandshakeTimeout();
  private nextId = 1;
  private retries = 0;
  private timer?: ReturnType<typeof setTimeout>;
  private callTimer?: ReturnType<typeof setTimeout>;
  private resume?: { token: string; renewedAt: number; stream: string; after: number };
  private replay?: { data: AuthData; at: number };

  constructor(
    private readonly server: URL,
    private readonly identity: Params,
    private readonly credential: Params,
    private readonly listener: Listener,
  ) {}

  get isOnline(): boolean {
    return this.phase === "online";
  }

  open(): void {
    this.phase = "connecting";
    this.schedule(this.handshake.ms, () => {
      this.handshake.extend();
      this.drop();
    });
    try {
      const socket = (this.socket = new WebSocket(`${this.server.href.replace(/^http/, "ws")}cti`));
      socket.onopen = () => void this.authenticate(socket);
      socket.onmessage = ({ data }) => this.receive(String(data));
      socket.onclose = () => this.drop();
    } catch (error) {
      // For example, ws:// from an https page.
      this.schedule(0, () => this.drop(new Failure("unreachable", String(error))));
    }
  }

  close(): void {
    this.phase = "closed";
    clearTimeout(this.timer);
    clearTimeout(this.callTimer);
    if (this.socket) {
      this.socket.onopen = this.socket.onmessage = this.socket.onclose = null;
      this.socket.close();
      this.socket = undefined;
    }
    for (const request of this.pending.values()) request.reject(new Failure("disconnected"));
    this.pending.clear();
  }

  /** After a network change, a dead socket can still look open. */
  probe(): void {
    if (this.phase === "waiting") this.open();
    else if (this.isOnline) {
      this.schedule(PROBE_MS, () => this.drop());
      void this.ping();
    }
  }

  request(op: string, params: Params): Promise<Reply> {
    return this.isOnline ? this.send(op, params) : Promise.reject(new Failure("disconnected"));
  }

  private async send(op: string, params: Params): Promise<Reply> {
    const id = this.nextId++;
    const frame = JSON.stringify({ id, op, params });
    if (new TextEncoder().encode(frame).length > MAX_FRAME_BYTES) throw new Failure("parameter", "params > 8 KiB");
    if (this.pending.size >= MAX_PENDING) throw new Failure("overloaded");
    this.socket?.send(frame);
    const reply = new Promise<Reply>((resolve, reject) => this.pending.set(id, { op, resolve, reject }));
    return within(REPLY_MS, reply).finally(() => this.pending.delete(id));
  }

  private async authenticate(socket: WebSocket): Promise<void> {
    this.phase = "authenticating";
    clearTimeout(this.timer);
    const { resume } = this;
    const isFresh = resume && Date.now() - resume.renewedAt < RESUME_TOKEN_MS;
    const credential = isFresh ? { resumeToken: resume.token } : this.credential;
    const sent = this.send("auth", { ...this.identity, ...credential, stream: resume?.stream, after: resume?.after });
    this.listener.conn("connected");
    const reply = await sent.catch((error: Failure) => error);
    if (this.socket !== socket) return;
    if (reply instanceof Failure) return this.drop(reply);
    if (reply.statusCode !== SUCCESS) {
      this.listener.conn("auth_fail");
      return this.drop(reply);
    }
    const data = reply.data as unknown as AuthData;
    const after = resume && data.isReplayed === "1" ? resume.after : Number(data.seq);
    this.resume = { token: data.resumeToken, renewedAt: Date.now(), stream: data.stream, after };
    this.replay = after < Number(data.seq) ? { data, at: Date.now() } : undefined;
    this.phase = "online";
    this.retries = 0;
    this.listener.authenticated(data);
    this.listener.conn("auth_succ");
  }

  private receive(text: string): void {
    this.schedule(SILENCE_MS, () => this.drop());
    clearTimeout(this.callTimer);
    this.callTimer = setTimeout(() => this.probeDuringCall(), CALL_SILENCE_MS);
    const message = parseMessage(text);
    if (message?.type === "ping") void this.ping();
    else if (message?.type === "reply") this.pending.get(message.id)?.resolve(message.reply);
    // A record has no sequence number of its own.
    else if (message?.event.name === "record") this.listener.event(message.event);
    else if (message && this.resume) {
      // Resumed events all carry the sequence number of the auth reply.
      if (message.seq <= this.resume.after && message.event.data.isResumed !== "1") return;
      this.resume.after = Math.max(this.resume.after, message.seq);
      this.listener.event(message.event);
      if (this.replay && message.seq === Number(this.replay.data.seq)) this.listener.replayed(this.replay.data, this.replay.at);
    }
  }

  /** A frozen server closes no socket. */
  private probeDuringCall(): void {
    // The server sends nothing while it performs an operation, which may be waiting for the database.
    const isOperating = [...this.pending.values()].some(({ op }) => !NON_BLOCKING.includes(op));
    if (!this.isOnline || !this.listener.isInCall() || isOperating) return;
    // A timer of its own, so that a later `probe` does not postpone it.
    this.callTimer = setTimeout(() => this.drop(), PROBE_MS);
    this.send("ping", {}).catch(() => undefined);
  }

  private async ping(): Promise<void> {
    // The silence timer handles a missing reply.
    const reply = await this.request("ping", {}).catch(() => undefined);
    const { resumeToken, sipPwd, iceServers }: Renewal = reply?.data ?? {};
    if (resumeToken && this.resume) this.resume = { ...this.resume, token: resumeToken, renewedAt: Date.now() };
    if (sipPwd) this.listener.renewed(sipPwd, iceServers);
  }

  private drop(reason: Reply | Failure = new Failure("unreachable")): void {
    if (this.phase === "closed") return;
    const event = this.phase === "connecting" ? "connect_fail" : "disconnected";
    const isInCall = this.listener.isInCall();
    if (event === "disconnected") this.handshake.reset(isInCall);
    this.close();
    if (!this.resume || ("statusCode" in reason && FINAL_CODES.includes(reason.statusCode))) {
      this.listener.stopped(reason);
    } else {
      this.phase = "waiting";
      const longest = isInCall && this.retries < CALL_RETRIES ? CALL_RETRY_MS : MAX_RETRY_MS;
      const limit = Math.min(250 * 2 ** this.retries++, longest);
      this.schedule(limit * (0.5 + Math.random() / 2), () => this.open());
    }
    this.listener.conn(event);
  }

  private schedule(ms: number, action: () => void): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(action, ms);
  }
}
