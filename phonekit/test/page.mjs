// Runs the built PhoneKit.js in a fake page, with real sockets and a clock that tests advance.
import assert from "node:assert/strict";
import { webcrypto } from "node:crypto";
import { readFileSync } from "node:fs";
import { Script } from "node:vm";
import { WebSocket } from "ws";
import { callEvent, MockServer, SDP, until } from "./server.mjs";

const script = new Script(readFileSync(new URL("../dist/PhoneKit/js/PhoneKit.js", import.meta.url), "utf8"));
export const ORIGIN = "http://crm.test";
export const plain = (value) => JSON.parse(JSON.stringify(value));
export const fire = (target, name, fields) => target.dispatchEvent(Object.assign(new Event(name), fields));

export const HEADSET = { kind: "audioinput", deviceId: "headset", groupId: "usb", label: "Headset" };

function fakeClock(page) {
  const timers = new Set();
  let now = 0;
  const add = (repeats) => (action, ms) => {
    const timer = { action, ms, repeats, due: now + ms };
    timers.add(timer);
    return timer;
  };
  const clear = (timer) => timers.delete(timer);
  page.advance = (ms) => {
    now += ms;
    for (const timer of [...timers].sort((a, b) => a.due - b.due)) {
      if (timer.due > now || !timers.has(timer)) continue;
      if (timer.repeats) timer.due = now + timer.ms;
      else clear(timer);
      timer.action();
    }
    return new Promise(setImmediate);
  };
  return { setTimeout: add(false), setInterval: add(true), clearTimeout: clear, clearInterval: clear };
}

function fakeMedia(page) {
  class MediaStream {
    constructor(tracks) { this.getTracks = () => tracks; }
  }
  class Audio {
    paused = true;
    HAVE_CURRENT_DATA = 2;
    readyState = page.ringtone === "loads" ? 4 : 0;
    async play() {
      page.audio = this;
      if (this.src && page.ringtone === "blocked") {
        setImmediate(() => this.onerror?.());
        throw { name: "NotSupportedError" };
      }
      this.paused = false;
    }
    pause() { this.paused = true; }
    async setSinkId(id) {
      if (id && !page.devices.some(({ deviceId }) => deviceId === id)) throw { name: "NotFoundError" };
      this.sinkId = id;
    }
  }
  class AudioContext {
    state = page.isAutoplayBlocked ? "suspended" : "running";
    constructor() { page.synthesizer = this; }
    createBuffer(_, length) { return { getChannelData: () => (this.samples = new Float32Array(length)) }; }
    createBufferSource() { return { connect() {}, start() {} }; }
    createMediaStreamDestination() { return { stream: new MediaStream([]) }; }
    resume() { return new Promise((resolve) => page.isAutoplayBlocked || resolve((this.state = "running"))); }
    async close() { this.state = "closed"; }
  }
  // ICE gathering never completes, as with an unreachable STUN server.
  class RTCPeerConnection extends EventTarget {
    iceGatheringState = "gathering";
    localDescription = { sdp: SDP };
    constructor(config) { super(); this.config = config; page.peer = this; }
    addTrack(track) { this.track = track; }
    getSenders() { return [{ replaceTrack: (track) => this.addTrack(track) }]; }
    async setRemoteDescription() { fire(this, "track", { track: {} }); }
    async createAnswer() { return this.localDescription; }
    async setLocalDescription() { setImmediate(() => fire(this, "icecandidate", { candidate: {} })); }
    async getStats() { return page.stats; }
    close() { this.isClosed = true; }
    become(state) {
      this.iceConnectionState = this.connectionState = state;
      fire(this, "iceconnectionstatechange");
      fire(this, "connectionstatechange");
    }
  }
  const mediaDevices = Object.assign(new EventTarget(), {
    enumerateDevices: async () => page.devices,
    async getUserMedia({ audio }) {
      await page.prompt?.();
      const device = page.devices.find(({ kind, deviceId }) => kind === "audioinput" && deviceId === (audio.deviceId?.exact ?? deviceId));
      if (!device) throw { name: "NotFoundError" };
      const track = { device: audio.deviceId?.exact, readyState: "live", getSettings: () => device, stop: () => page.microphones.delete(track) };
      page.microphones.add(track);
      return new MediaStream([track]);
    },
  });
  /** Sets the connected devices, the default first. Tracks of the others end. */
  page.plug = (...devices) => {
    page.devices = devices;
    for (const track of [...page.microphones].filter((track) => !devices.includes(track.getSettings()))) {
      track.readyState = "ended";
      track.stop();
      track.onended?.();
    }
    fire(mediaDevices, "devicechange");
  };
  const permissions = { query: async () => page.permission };
  return { MediaStream, Audio, AudioContext, RTCPeerConnection, RTCSessionDescription: Object, navigator: { mediaDevices, permissions } };
}

export async function setUp(t) {
  const server = await new MockServer().start();
  const page = { log: [], errors: [], warnings: [], stats: [], microphones: new Set(), devices: [HEADSET], ringtone: "loads", notices: [] };
  page.permission = Object.assign(new EventTarget(), { state: "granted" });
  const events = new EventTarget();
  const globals = {
    ...fakeClock(page), ...fakeMedia(page), URL, TextEncoder, AbortController, Event, queueMicrotask,
    crypto: webcrypto,
    console: { ...console, error: (...parts) => page.errors.push(parts), warn: (text) => page.notices.push(text) },
    location: new URL(ORIGIN),
    document: Object.assign(new EventTarget(), { title: "CRM", hasFocus: () => true, documentElement: { lang: "en" }, currentScript: { src: `${ORIGIN}/PhoneKit/js/PhoneKit.js` } }),
    addEventListener: events.addEventListener.bind(events),
    WebSocket: class extends WebSocket {
      constructor(url, protocol) {
        super(url, protocol, { allowSynchronousEvents: false });
        this.on("error", () => undefined);
      }
    },
  };
  globals.window = globals;
  page.window = new Script("window").runInNewContext(globals);
  page.context = globals;
  script.runInContext(globals);
  const kit = globals.PhoneKit;
  kit.on("warning", ({ name, isActive }) => page.warnings.push(`${name} ${isActive}`));
  const record = (event) => page.log.push(event.eventName ?? event.statusCode ?? event);
  const params = { url: server.host, appSid: "app", agentNo: 1001, pwd: "agent-secret", onConnEvent: record, onStatusEvent: record, onCallEvent: record };
  page.record = record;
  page.initial = (more) => kit.initial({ ...params, ...more }, record);
  page.fire = (name, fields) => fire(events, name, fields);
  /** A round trip, after which all earlier CTI messages have been handled. */
  page.flush = () => kit.unmute();
  page.reconnect = async () => {
    page.log.length = 0;
    server.cti.terminate();
    await until(() => page.log.includes("disconnected"));
    await page.advance(250);
    await until(() => page.log.some((entry) => /_(succ|fail)$/.test(entry)));
  };
  t.after(() => kit.destroy().then(() => server.stop()));
  return { server, page, kit };
}

export async function signedIn(t) {
  const { server, page, kit } = await setUp(t);
  await page.initial();
  assert.equal((await kit.login({ phoneType: 3 })).statusCode, "00000");
  await page.flush();
  return { server, page, kit };
}

export async function talking(t) {
  const { server, page, kit } = await signedIn(t);
  server.invite({ auto: true });
  await server.response(180);
  await server.response(200);
  server.event("call", callEvent("answered", "1", "connected"));
  await page.flush();
  return { server, page, kit };
}

export function addFrame(page, origin, parent = page.window) {
  const messages = [];
  const source = { parent, postMessage: (message, target) => messages.push({ ...plain(message), target }) };
  page.fire("message", { source, origin, data: { phoneKit: "hello" } });
  return { messages, invoke: (op, params) => page.fire("message", { source, origin, data: { phoneKit: "invoke", op, params } }) };
}
