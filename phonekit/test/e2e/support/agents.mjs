// An agent's client: a CRM page with PhoneKit, or a bare CTI socket.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { WebSocket } from "ws";
import { eventually, until } from "./wait.mjs";

const PUBLISHED = {
  call: "eventName appSid agentNo agentNumber conversationSid callSid failedCause completedCause callType callSubtype callState userNumber userNumberType userArea isBridged coAgentNo userData timestamp",
  status: "eventName appSid agentNo workStatus pauseCause wrapupTime readyCause timestamp",
};
/** Call events use the notation of docs/spec/CONTACT-CENTRE.md. */
const NOTATION = {
  call: (event) => `${event.eventName}/${event.callSubtype}${event.isBridged === "0" ? "°" : ""}`,
  status: (event) => event.eventName,
  hold: (event) => event.isHeld,
  mute: (event) => event.isMuted,
  supervise: (event) => `${event.mode}/${event.state}`,
  disposition: (event) => event.disposition,
  warning: (event) => `${event.name}/${event.isActive}`,
};
const notation = (kind, event) => NOTATION[kind]?.(event) ?? event;

export function assertFields(actual, expected) {
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((name) => [name, actual[name]])), expected);
}

class Client {
  log = [];
  #checked = {};

  note(kind, event) {
    this.log.push({ kind, event, at: Date.now() });
  }

  events(kind) {
    return this.log.filter((entry) => entry.kind === kind).map(({ event }) => event);
  }

  /** Asserts the next events of a kind, and `fields` of the last one, which it returns. */
  async gets(kind, sequence, fields = {}) {
    const expected = sequence.replace(/up\/(\d)/g, "initiated/$1 ringing/$1 answered/$1").split(" ");
    const start = this.#checked[kind] ?? 0;
    const end = (this.#checked[kind] = start + expected.length);
    await until(`${this.name} to get ${sequence}`, () => this.events(kind).length >= end);
    const events = this.events(kind).slice(start, end);
    assert.deepEqual(events.map((event) => notation(kind, event)), expected);
    assertFields(events.at(-1), fields);
    return events.at(-1);
  }

  async ok(op, params) {
    const { statusCode, statusMsg, data } = await this.invoke(op, params);
    assert.equal(statusCode, "00000", `${op}: ${statusMsg}`);
    return data;
  }

  async fails(code, op, params) {
    const { statusCode, statusMsg } = await this.invoke(op, params);
    assert.equal(statusCode, code, `${op}: ${statusMsg}`);
    return statusMsg;
  }

  /** No exception in the page, no call or status event that the test did not expect, and every published field. */
  checkInvariants() {
    assert.deepEqual(this.events("exception"), []);
    for (const [kind, fields] of Object.entries(PUBLISHED)) {
      assert.deepEqual(this.events(kind).slice(this.#checked[kind]).map(NOTATION[kind]), []);
      for (const event of this.events(kind)) {
        for (const field of fields.split(" ")) assert.equal(typeof event[field], "string", field);
        assert.match(event.timestamp, /^\d{14}$/);
        assert.equal(event.agentNo, this.name);
      }
    }
  }

  history() {
    return `${this.name}: ${this.log.map(({ kind, event, at }) => `[${at - this.log[0].at}] ${kind} ${notation(kind, event)}`).join(", ")}`;
  }
}

export class AgentPage extends Client {
  constructor(page, credentials) {
    super();
    Object.assign(this, { page, credentials, name: credentials.agentNo });
    page.on("pageerror", (error) => this.note("exception", error.stack));
    page.on("console", (line) => line.type() === "debug" && line.text().startsWith('["') && this.note(...JSON.parse(line.text())));
  }

  /** Calls a PhoneKit function in the published form, with a callback. */
  invoke(op, params) {
    const run = ([op, params]) => {
      const note = (kind) => (event) => console.debug(JSON.stringify([kind, event]));
      if (op === "initial") {
        Object.assign(params, { onCallEvent: note("call"), onStatusEvent: note("status"), onConnEvent: note("conn") });
        for (const kind of ["hold", "mute", "supervise", "warning", "parties", "disposition"]) window.PhoneKit.on(kind, note(kind));
      }
      return new Promise((resolve) => {
        window.PhoneKit[op](...(params ? [params] : []), (reply) => {
          note("reply")(op);
          resolve(reply);
        });
      });
    };
    return this.page.evaluate(run, [op, op === "initial" ? { ...this.credentials, ...params } : params]);
  }

  toolbar(id) {
    return this.page.frameLocator("#pbFrame").locator(`#${id}`);
  }

  shows(id, pattern) {
    return this.toolbar(id).filter({ hasText: pattern }).waitFor();
  }

  async reload(params) {
    await this.page.reload();
    return this.ok("initial", params);
  }

  rings(subtype, fields) {
    return this.gets("call", `initiated/${subtype} ringing/${subtype}`, { callState: "ringing", ...fields });
  }

  async answers(subtype, fields) {
    await this.rings(subtype, fields);
    await this.ok("answer");
    return this.gets("call", `answered/${subtype}`, { callState: "connected", isBridged: "1", ...fields });
  }

  /** Waits until exactly these devices are in use. */
  uses(devices = {}) {
    const expected = { microphones: 0, playing: [], connections: 0, ...devices };
    return eventually(async () => assert.deepEqual(await this.page.evaluate(() => window.probe.devices()), expected));
  }

  async record(window) {
    await this.page.evaluate(() => void globalThis.probe.samples());
    await window;
    return JSON.parse(await this.page.evaluate(() => JSON.stringify(globalThis.probe.samples())));
  }
}

export class AgentSocket extends Client {
  seqs = [];
  #replies = [];
  #nextId = 1;

  constructor(credentials) {
    super();
    Object.assign(this, { credentials: { page: randomUUID(), lang: "en", ...credentials }, name: credentials.agentNo });
  }

  async open() {
    const { url } = this.credentials;
    const socket = (this.socket = new WebSocket(`${url}/cti`, { origin: url }));
    socket.on("message", (text) => {
      const message = JSON.parse(text);
      if (message.type === "ping") socket.send('{"id": 0, "op": "ping"}');
      if (message.type === "reply" && message.id !== 0) this.#replies.push(message);
      if (message.type !== "event") return;
      this.seqs.push(message.seq);
      this.note(message.name, message.data);
    });
    await once(socket, "open");
    return this;
  }

  reply() {
    return until("a reply", () => this.#replies.shift());
  }

  /** Stays below 20 requests a second. */
  async send(frame) {
    await new Promise((resolve) => setTimeout(resolve, 20));
    this.socket.send(frame);
    return this.reply();
  }

  invoke(op, params) {
    return this.send(JSON.stringify({ id: this.#nextId++, op, params: op === "auth" ? { ...this.credentials, ...params } : params }));
  }

  isClosed() {
    return until("the socket to close", () => this.socket.readyState === WebSocket.CLOSED);
  }
}
