import assert from "node:assert/strict";
import { createHash, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { bindUdp, LOOPBACK } from "./net.mjs";
import { TONES } from "./tones.mjs";
import { until } from "./wait.mjs";

const WAV_HEADER_BYTES = 44;
const message = (lines, body = "") => [...lines, `Content-Length: ${body.length}`, "", body].join("\r\n");
const headers = (text, names) => text.split("\r\n").filter((line) => names.includes(line.split(":")[0]));

/** Sends a SIP request over UDP and returns its final response. */
async function request(socket, port, { method, user, to = user, extra, body }) {
  const [id, uri] = [randomUUID(), `sip:${to}@${LOOPBACK}:${port}`];
  const dialog = [`From: <sip:${user}@${LOOPBACK}>;tag=1`, `To: <${uri}>`, `Call-ID: ${id}`, "Max-Forwards: 70"];
  const via = `Via: SIP/2.0/UDP ${LOOPBACK}:${socket.address().port};branch=z9hG4bK${id}`;
  let response;
  socket.on("message", (text) => text.includes(id) && /^SIP\/2.0 [2-6]/.test(text) && (response = String(text)));
  socket.send(message([`${method} ${uri} SIP/2.0`, via, ...dialog, `CSeq: 1 ${method}`, ...extra(uri)], body), port, LOOPBACK);
  await until(`the response to ${method}`, () => response);
  if (method === "INVITE") {
    socket.send(message([`ACK ${uri} SIP/2.0`, via, ...headers(response, ["From", "To", "Call-ID"]), "CSeq: 1 ACK"]), port, LOOPBACK);
  }
  return response;
}

/** A phone on the simulated carrier. It rings until it is told to answer. */
export class Handset {
  constructor(platform, name, number) {
    Object.assign(this, { platform, name, number });
  }

  async order(order) {
    const socket = await bindUdp();
    const extra = () => ["Content-Type: application/json"];
    const response = await request(socket, this.platform.carrierPort, { method: "MESSAGE", user: this.number, extra, body: JSON.stringify(order) });
    socket.close();
    assert.match(response, /^SIP\/2.0 200/);
    return JSON.parse(response.split("\r\n\r\n")[1] || "{}");
  }

  events(kind) {
    return this.platform.carrierEvents.filter((event) => event.handset === this.number && event.kind === kind);
  }

  reaches(state) {
    return until(`${this.name} to be ${state}`, async () => (await this.order("status")).state === state);
  }

  dial(to, options) {
    return this.order({ dial: { address: `${LOOPBACK}:${this.platform.sipPort}`, to, ...options } });
  }

  switchOn() {
    return this.order({ behave: { voice_hz: TONES[this.name] } });
  }

  async answer() {
    await this.reaches("ringing");
    await this.order("answer");
  }

  hangUp() {
    return this.order("hang_up");
  }

  isHungUp() {
    return until(`the call of ${this.name} to end`, () => this.events("ended").length === this.events("invite").length + this.events("invite_sent").length);
  }

  /** The samples that arrive until `window` resolves. */
  async record(window) {
    const path = `${this.platform.folder}/heard/${this.number}-${this.events("answered").at(-1).call.replace(/[^\w.+-]/g, "_")}.wav`;
    const start = Math.max(readFileSync(path).length, WAV_HEADER_BYTES);
    await window;
    const bytes = readFileSync(path).subarray(start);
    return Array.from({ length: bytes.length / 2 }, (_, index) => bytes.readInt16LE(index * 2) / 32768);
  }
}

/** A SIP phone that answers at once and sends no audio. */
export class SipPhone {
  async register(platform, user, password) {
    Object.assign(this, { port: platform.sipPort, user, password, socket: await bindUdp(), media: await bindUdp() });
    this.contact = [`Contact: <sip:${user}@${LOOPBACK}:${this.socket.address().port}>`, "Content-Type: application/sdp"];
    this.sdp = `v=0\r\no=- 1 1 IN IP4 ${LOOPBACK}\r\ns=-\r\nc=IN IP4 ${LOOPBACK}\r\nt=0 0\r\nm=audio ${this.media.address().port} RTP/AVP 8\r\n`;
    this.socket.on("message", (text) => /^(INVITE|BYE|OPTIONS) /.test(text) && this.#accept(String(text)));
    await this.#authorized("REGISTER");
    return this;
  }

  dial(number) {
    return this.#authorized("INVITE", number, this.sdp);
  }

  #accept(text) {
    const copied = headers(text, ["Via", "From", "To", "Call-ID", "CSeq"]).map((line) => (/^To:(?!.*tag=)/.test(line) ? `${line};tag=1` : line));
    this.socket.send(message(["SIP/2.0 200 OK", ...copied, ...this.contact], text.startsWith("INVITE") ? this.sdp : ""), this.port, LOOPBACK);
  }

  async #authorized(method, to, body) {
    const { user, password } = this;
    const send = (extra) => request(this.socket, this.port, { method, user, to, body, extra });
    const challenge = await send(() => this.contact);
    const [realm, nonce] = [/realm="(.*?)"/, /nonce="(.*?)"/].map((pattern) => pattern.exec(challenge)[1]);
    const md5 = (...parts) => createHash("md5").update(parts.join(":")).digest("hex");
    const response = await send((uri) => [
      ...this.contact,
      `Authorization: Digest username="${user}", realm="${realm}", nonce="${nonce}", uri="${uri}", qop=auth, nc=00000001, cnonce="1", ` +
        `response="${md5(md5(user, realm, password), nonce, "00000001", 1, "auth", md5(method, uri))}"`,
    ]);
    assert.match(response, /^SIP\/2.0 200/);
  }
}
