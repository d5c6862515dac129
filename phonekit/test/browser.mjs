// Runs the built toolbar in Chromium against the mock server. The frame is cross-origin and sandboxed.
import { readFileSync } from "node:fs";
import { chromium } from "playwright-core";
import { callEvent, MockServer } from "./server.mjs";

const TYPES = { js: "text/javascript", css: "text/css", html: "text/html", wav: "audio/wav" };
const FLAGS = ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--use-fake-device-for-media-stream", "--use-fake-ui-for-media-stream"];
export const launch = () => chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium-headless-shell", args: FLAGS });

export const EARLIER_NOTE = "<b>订单 8731</b> 发票抬头有误，已答应周五前重新开具并寄出。";
const dispositions = ["已成交", "待跟进"];
const colleague = (agentNo, agentName, activity, unavailableCause, more) => ({ agentNo, agentName, activity, unavailableCause, statusSeconds: "75", ...more });
const QUEUES = [{ name: "sales", title: "销售", isOpen: "1", waiting: "3", longestWaitSeconds: "80", free: "0", onDuty: "4" }];
const pastCall = (conversationSid, userNumber, more) => ({
  conversationSid, userNumber, userNumberShown: userNumber, startTime: "20260105093000", direction: "inbound", isAnswered: "1",
  talkSeconds: "95", queueTitle: "销售", agents: "1002", notes: [], note: "", disposition: "", dispositions, ...more,
});

function addReads(server) {
  server.colleagues = [
    colleague("1002", "售后一席", "ready", ""),
    colleague("1003", "售后二席", "talking", "busy", { conversationSid: "CV9" }),
    colleague("1004", "销售二席", "paused", "paused", { pauseCause: "meal" }),
    colleague("1005", "销售三席", "signed_off", "signed_out"),
  ];
  const missed = pastCall("CV7", "13900100077", { isMissed: "1", isAnswered: "0" });
  server.reads = {
    directory: ({ q = "" }) => ({
      agents: server.colleagues.filter(({ agentNo, agentName }) => (agentNo + agentName).includes(q)),
      queues: QUEUES.filter(({ title }) => title.includes(q)),
    }),
    queueStatus: () => ({ waiting: "3", longestWaitSeconds: "80", queues: QUEUES, today: { calls: "42", missed: "1", talkSeconds: "7300" } }),
    history: (params) => ({ calls: params.missed ? [missed] : [pastCall("CV8", "13900100088", { note: "已报价" }), missed], nextCursor: "" }),
    customerHistory: () => ({ notes: [], calls: [pastCall("CV0", "", { notes: [{ agentNo: "1002", disposition: "待跟进", note: EARLIER_NOTE }] })] }),
  };
}

export async function openToolbar(t, browser, { width = 1100, height = 150, auth, params } = {}) {
  const server = await new MockServer().start(({ url }, response) => {
    response.setHeader("content-type", TYPES[url.split(".").pop()] ?? TYPES.html);
    if (url.startsWith("/PhoneKit/")) return response.end(readFileSync(new URL(`../dist${url}`, import.meta.url)));
    const initial = { url: server.host, appSid: "app", agentNo: "1001", pwd: "secret", lang: "en", ...params };
    response.end(`<title>CRM</title><body style="margin: 0"><script src="/PhoneKit/js/PhoneKit.js"></script>
      <iframe width="100%" height="${height}" frameborder="0" scrolling="no" sandbox="allow-scripts allow-same-origin"
        src="http://${server.host}/PhoneKit/template/template.html"></iframe>
      <input><script>PhoneKit.initial(${JSON.stringify(initial)})</script>`);
  });
  server.auth = { phoneType: "1", workStatus: "1", ...auth };
  addReads(server);
  const page = await browser.newPage({ viewport: { width, height: height + 40 } });
  const errors = [];
  page.on("pageerror", (error) => errors.push(error));
  t.after(async () => {
    await page.close();
    server.stop();
    if (errors.length > 0) throw errors[0];
  });
  await page.goto(`http://${server.host.replace("127.0.0.1", "localhost")}/`);
  const control = (id) => page.frameLocator("iframe").locator(`#${id}`);
  await control("status").waitFor();
  return {
    server, page, control,
    shows: (id, hasText) => control(id).filter({ hasText }).waitFor(),
    isFocused: (id) => control(`${id}:focus:not([aria-disabled="true"])`).waitFor(),
    async press(...keys) {
      for (const key of keys) await page.keyboard.press(key);
    },
    /** Sends a call event, such as `ringing/2/ringing`, of conversation `CV<index>`. */
    call(step, index, more) {
      const userNumber = `1380010005${index}`;
      const facts = { queue: "sales", queueTitle: "销售", userArea: "北京市", dialledNumber: "4008001234", waitSeconds: "35", isVip: "1", dispositions };
      const event = callEvent(...step.split("/"), { conversationSid: `CV${index}`, userNumber, userNumberShown: userNumber, ...facts, ...more });
      server.event("call", event);
      return event;
    },
  };
}
