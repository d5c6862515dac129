// A mock of docs/reference/cti.md, with enough SIP to register and ring a WebPhone.
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocketServer } from "ws";

export const SDP = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\nm=audio 9 UDP/TLS/RTP/SAVPF 8\r\n";
const header = (message, name) => new RegExp(`^${name}: (.*)`, "m").exec(message)?.[1];
const md5 = (...parts) => createHash("md5").update(parts.join(":")).digest("hex");

export async function until(condition) {
  for (const deadline = Date.now() + 30_000; Date.now() < deadline; await sleep(5)) {
    const value = await condition();
    if (value) return value;
  }
  throw new Error(`timed out: ${condition}`);
}

export const callEvent = (eventName, callSubtype, callState, more) => ({
  eventName, callSubtype, callState, callType: "1", callSid: `CA${callSubtype}`, conversationSid: "CV1", ...more,
});

/** Lists and objects travel as JSON text. */
export const encode = (data = {}) =>
  Object.fromEntries(Object.entries(data).map(([name, value]) => [name, typeof value === "string" ? value : JSON.stringify(value)]));

export class MockServer {
  requests = [];
  sipMessages = [];
  /** Operation to reply fields, or to null for no reply. */
  replies = {};
  /** Operation to a function of its parameters that returns the reply's data. */
  reads = {};
  auth = {};
  ping = {};
  sipPwd = "sip-secret";
  seq = 0;
  invites = 0;
  registrations = 0;
  isDown = false;
  /** The next handshake on each of these paths gets no response. */
  frozenPaths = new Set();

  async start(onRequest) {
    this.http = createServer(onRequest).listen(0, "127.0.0.1");
    await once(this.http, "listening");
    this.host = `127.0.0.1:${this.http.address().port}`;
    const verifyClient = ({ req }, done) => (this.frozenPaths.delete(req.url) ? req.socket.unref() : done(!this.isDown));
    this.sockets = new WebSocketServer({ server: this.http, verifyClient });
    this.sockets.on("connection", (socket, { url }) => {
      if (socket.protocol === "sip") this.sip = socket.on("message", (data) => this.receiveSip(socket, String(data)));
      else this.cti = socket.on("message", (data) => this.receive(socket, { url, ...JSON.parse(data) }));
    });
    return this;
  }

  stop() {
    for (const socket of this.sockets.clients) socket.terminate();
    this.http.close();
  }

  received(op) {
    return this.requests.filter((request) => request.op === op).map((request) => request.params);
  }

  event(name, data, seq = ++this.seq) {
    this.cti.send(JSON.stringify({ type: "event", seq, name, data }));
  }

  receive(socket, request) {
    const { id, op, params } = request;
    this.requests.push(request);
    if (this.replies[op] === null) return;
    const data = {
      auth: {
        phoneType: "3", workStatus: "0", pstnNumber: "", sipNumber: "1001", sipPwd: this.sipPwd, wsAddr: `ws://${this.host}/sip`,
        agentName: "", pauseCause: "", isSupervisor: "0", iceServers: [], resumeToken: "resume-secret",
        stream: "s1", seq: String(this.seq), isReplayed: params.stream ? "1" : "0", ...this.auth,
      },
      ping: { sipPwd: this.sipPwd, resumeToken: "renewed-secret", ...this.ping },
    }[op] ?? encode(this.reads[op]?.(params));
    socket.send(JSON.stringify({ type: "reply", id, statusCode: "00000", statusMsg: "success", data, ...this.replies[op] }));
    const workStatus = { login: "ready", ready: "ready", pause: "pause", logout: "" }[op];
    if (workStatus === undefined || this.replies[op]) return;
    this.event("status", { eventName: op, workStatus, phoneType: String(params.phoneType ?? ""), pauseCause: params.pauseCause ?? "" });
  }

  receiveSip(socket, message) {
    this.sipMessages.push(message);
    if (message.startsWith("SIP/2.0 200") && header(message, "CSeq") === "1 INVITE") {
      this.to = header(message, "To");
      this.sendSip("ACK");
    }
    if (!message.startsWith("REGISTER")) return;
    const digest = md5(md5("1001", "test", this.sipPwd), "n", md5("REGISTER", message.split(" ")[1]));
    const status = message.includes(digest) ? "200 OK" : header(message, "Authorization") ? "403 Forbidden" : "401 Unauthorized";
    if (status === "200 OK") this.registrations++;
    const copied = ["Via", "From", "To", "Call-ID", "CSeq", "Contact"].map((name) => `${name}: ${header(message, name)}`);
    socket.send([`SIP/2.0 ${status}`, ...copied, 'WWW-Authenticate: Digest realm="test", nonce="n"', "Content-Length: 0", "", ""].join("\r\n"));
  }

  invite({ auto = false, sdp = SDP } = {}) {
    this.invites++;
    this.to = "<sip:1001@test>";
    this.sendSip("INVITE", ["Content-Type: application/sdp", ...(auto ? ["Call-Info: <sip:test>;answer-after=0"] : [])], sdp);
  }

  /** Waits for a response to the last INVITE. */
  response(code) {
    return until(() => this.sipMessages.find((text) => text.startsWith(`SIP/2.0 ${code}`) && header(text, "Call-ID") === `call-${this.invites}`));
  }

  sendSip(method, headers = [], body = "") {
    const lines = [
      `${method} sip:1001@test SIP/2.0`,
      `Via: SIP/2.0/WS test;branch=z9hG4bK${this.invites}${method === "CANCEL" ? "INVITE" : method}`,
      "From: <sip:server@test>;tag=1", `To: ${this.to}`, `Call-ID: call-${this.invites}`,
      `CSeq: ${method === "BYE" ? 2 : 1} ${method}`, "Contact: <sip:server@test>", `Content-Length: ${body.length}`,
    ];
    this.sip.send([...lines, ...headers, "", body].join("\r\n"));
  }
}
