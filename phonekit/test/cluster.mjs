// WebPhones for platform/tests/cluster: node cluster.mjs CREDENTIALS_JSON…
// Signs each agent in with PhoneKit in Chromium, answers every call, and prints events as JSON lines.
import { chromium } from "playwright-core";

const agents = process.argv.slice(2).map((text) => JSON.parse(text));
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  args: [
    "--disable-gpu",
    "--use-fake-device-for-media-stream",
    "--allow-loopback-in-peer-connection",
    `--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE ${new URL(agents[0].url).hostname}`,
  ],
});
const context = await browser.newContext({ permissions: ["microphone"], ignoreHTTPSErrors: true, bypassCSP: true });

for (const credentials of agents) {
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
  }, credentials);
  print("signed_in");
}
