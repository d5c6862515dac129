// WebPhones for platform/tests/cluster: node cluster.mjs CREDENTIALS_JSON…
// Signs each agent in with PhoneKit in Chromium, answers every call, and prints events as JSON lines.
// In the working directory, AGENT.pcm gets what the agent hears, and AGENT.command names a PhoneKit function to call.
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { chromium } from "playwright-core";
import { installProbe } from "./e2e/support/probe.mjs";
import { RATE } from "./e2e/support/tones.mjs";

const agents = process.argv.slice(2).map((text) => JSON.parse(text));
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium-headless-shell",
  args: [
    "--disable-gpu",
    "--autoplay-policy=no-user-gesture-required",
    "--use-fake-device-for-media-stream",
    "--use-fake-ui-for-media-stream",
    "--allow-loopback-in-peer-connection",
    `--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE ${new URL(agents[0].url).hostname}`,
  ],
});
const context = await browser.newContext({ permissions: ["microphone"], ignoreHTTPSErrors: true, bypassCSP: true });

for (const { hz, ...credentials } of agents) {
  const print = (kind, fields) => console.log(JSON.stringify({ agent: credentials.agentNo, kind, at_ms: Date.now(), ...fields }));
  const page = await context.newPage();
  // PhoneKit attaches once both of its sockets are up and the phone is registered.
  page.on("websocket", (socket) => {
    if (!socket.url().endsWith("/cti")) return;
    const attaching = new Set();
    socket.on("framesent", ({ payload }) => {
      const { id, op } = JSON.parse(payload);
      if (op === "attach") attaching.add(id);
    });
    socket.on("framereceived", ({ payload }) => {
      const { id, statusCode } = JSON.parse(payload);
      if (attaching.delete(id) && statusCode === "00000") print("attached");
    });
  });
  // The tests' nginx lists the nodes that it tried in X-Node. The last one carries the socket.
  const devTools = await context.newCDPSession(page);
  const sockets = new Map();
  devTools.on("Network.webSocketCreated", ({ requestId, url }) => sockets.set(requestId, url.endsWith("/cti") ? "cti" : "sip"));
  devTools.on("Network.webSocketHandshakeResponseReceived", ({ requestId, response }) => {
    if (response.status === 101) print(`${sockets.get(requestId)}_socket`, { address: response.headers["X-Node"].split(", ").at(-1) });
  });
  await devTools.send("Network.enable");
  await page.addInitScript(installProbe, { hz, rate: RATE });
  const [heard, command] = ["pcm", "command"].map((extension) => `${credentials.agentNo}.${extension}`);
  writeFileSync(heard, "");
  await page.exposeFunction("hear", (samples) => appendFileSync(heard, Int16Array.from(JSON.parse(samples))));
  await page.exposeFunction("report", print);
  await page.goto(`${credentials.url}/healthz`);
  for (const file of ["PhoneKit.js", "jssip-3.3.6.min.js"]) await page.addScriptTag({ url: `/PhoneKit/js/${file}` });
  await page.evaluate(async (credentials) => {
    const { PhoneKit, report } = window;
    const invoke = async (op, params) => {
      const reply = await new Promise((resolve) => PhoneKit[op](params, resolve));
      if (reply.statusCode !== "00000") throw new Error(`${op}: ${JSON.stringify(reply)}`);
    };
    const onCallEvent = (event) => {
      report("call", event);
      if (event.eventName === "ringing") PhoneKit.answer((reply) => report("answer", reply));
    };
    await invoke("initial", {
      ...credentials,
      onCallEvent,
      onStatusEvent: (event) => report("status", event),
      onConnEvent: (eventName) => report("conn", { eventName }),
    });
    await invoke("login", { phoneType: 3 });
    // Reports `audio` while the newest call receives RTP.
    const counts = new Map();
    setInterval(async () => {
      const peer = window.probe.peers.at(-1);
      if (peer?.connectionState !== "connected") return;
      window.hear(JSON.stringify(window.probe.samples().slice(-4000).map((sample) => Math.round(sample * 32767))));
      const count = [...(await peer.getStats()).values()].find(({ type }) => type === "inbound-rtp")?.packetsReceived ?? 0;
      if (count > (counts.get(peer) ?? 0)) report("audio");
      counts.set(peer, count);
    }, 500);
  }, credentials);
  setInterval(async () => {
    if (!existsSync(command)) return;
    const name = readFileSync(command, "utf8");
    rmSync(command);
    print("reply", await page.evaluate((name) => new Promise((resolve) => window.PhoneKit[name](resolve)), name));
  }, 50);
  print("signed_in");
}
