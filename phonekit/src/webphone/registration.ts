import { UA, WebSocketInterface } from "jssip";
import type { RTCSessionEvent } from "jssip/lib/UA.js";
import { Failure, within } from "../errors.js";
import type { HandshakeTimeout } from "../handshake.js";
import type { AuthData } from "../protocol.js";

const REGISTER_MS = 5000;

/** JsSIP sends BYE when ICE or the transport fails, which would end a call that can be recovered. */
class SocketWithoutBye extends WebSocketInterface {
  override send(message: string): boolean {
    return String(message).startsWith("BYE ") || super.send(message);
  }
}

/** One SIP socket and its registration. A broken one is replaced, not reopened. */
export class Registration {
  private readonly socket: SocketWithoutBye;
  private readonly ua: UA;
  private waiter?: { resolve(value: unknown): void; reject(error: Failure): void };

  constructor(readonly account: AuthData, onInvite: (event: RTCSessionEvent) => void, onLost: () => void) {
    this.socket = new SocketWithoutBye(account.wsAddr);
    this.ua = new UA({
      sockets: [this.socket],
      uri: `sip:${account.sipNumber}@${new URL(account.wsAddr).hostname}`,
      password: account.sipPwd,
      register_expires: 300,
      session_timers: false,
      // The server decides how long a call rings.
      no_answer_timeout: 3600,
    });
    const fail = (cause = "WebSocket"): void => {
      this.waiter?.reject(new Failure("registration", cause));
      // JsSIP is still updating its own state.
      queueMicrotask(onLost);
    };
    this.ua.on("registered", (event) => this.waiter?.resolve(event));
    this.ua.on("registrationFailed", ({ cause }) => fail(cause));
    this.ua.on("disconnected", () => fail());
    this.ua.on("newRTCSession", onInvite);
  }

  /** Registers, or refreshes the registration to prove that the socket works. */
  async register(handshake: HandshakeTimeout): Promise<void> {
    const registered = new Promise((resolve, reject) => (this.waiter = { resolve, reject }));
    if (this.ua.isConnected()) {
      // JsSIP reports success only when it considers itself unregistered.
      (this.ua.registrator() as unknown as { onTransportClosed(): void }).onTransportClosed();
      this.ua.register();
    } else this.ua.start();
    const timeout = new Failure("registration", "Request Timeout");
    const timer = setTimeout(() => {
      if (this.ua.isConnected()) return;
      handshake.extend();
      this.waiter?.reject(timeout);
    }, handshake.ms);
    await within(REGISTER_MS, registered, timeout).finally(() => clearTimeout(timer));
  }

  setPassword(password: string): void {
    this.ua.set("password", password);
  }

  /** Closes the socket first, so a ringing call is not rejected and can move to another page. */
  close(): void {
    this.waiter?.reject(new Failure("registration"));
    this.ua.removeAllListeners();
    this.socket.disconnect();
    this.socket.connect = () => undefined;
    this.ua.stop();
  }
}
