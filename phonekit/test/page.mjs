// Runs the built PhoneKit.js in a fake page, with real sockets and a clock that tests advance.
import { webcrypto } from "node:crypto";
import { readFileSync } from "node:fs";
import { Script } from "node:vm";
import { WebSocket } from "ws";
import { MockServer, SDP, until } from "./server.mjs";

const script = new Script(readFileSync(new URL("../dist/PhoneKit/js/PhoneKit.js", import.meta.url), "utf8"));
export const ORIGIN = "http://crm.test";
export const plain = (value) => JSON.parse(JSON.stringify(value));
const fire = (target, name, fields) => target.dispatchEvent(Object.assign(new Event(name), fields));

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
    async play() { this.paused = false; page.audio = this; }
    pause() { this.paused = true; }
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
  const mediaDevices = {
    enumerateDevices: async () => [{ kind: "audioinput", deviceId: "headset", label: "Headset" }],
    async getUserMedia({ audio }) {
      await page.prompt?.();
      const track = { device: audio.deviceId?.exact, stop: () => page.microphones.delete(track) };
      page.microphones.add(track);
      return new MediaStream([track]);
    },
  };
  return { MediaStream, Audio, RTCPeerConnection, RTCSessionDescription: Object, navigator: { mediaDevices } };
}

export async function setUp(t) {
  const server = await new MockServer().start();
  const page = { log: [], errors: [], warnings: [], stats: [], microphones: new Set() };
  const events = new EventTarget();
  const globals = {
    ...fakeClock(page), ...fakeMedia(page), URL, TextEncoder, AbortController, Event, queueMicrotask,
    crypto: webcrypto,
    console: { ...console, error: (...parts) => page.errors.push(parts) },
    location: new URL(ORIGIN),
    document: Object.assign(new EventTarget(), { documentElement: { lang: "en" }, currentScript: { src: `${ORIGIN}/PhoneKit/js/PhoneKit.js` } }),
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
