// The sample CRM page that `yunling dev` serves at /dev/crm.
import { element } from "../src/dom.js";
import type { CallEvent, PhoneKitApi, Reply } from "../src/types.js";

declare const PhoneKit: PhoneKitApi;

interface Demo {
  appSid: string;
  agentNo: string;
  pwd: string;
  hotline: string;
  customers: string[];
}

const MAX_EVENTS = 100;
const lang = (new URLSearchParams(location.search).get("lang") ?? navigator.language).startsWith("zh") ? "zh" : "en";
const t = (zh: string, en: string): string => ({ zh, en })[lang];

function create(tag: string, ...children: (Node | string)[]): HTMLElement {
  const node = document.createElement(tag);
  node.append(...children);
  return node;
}

function showError(error: unknown): void {
  element("error").textContent = error instanceof Error ? error.message : String(error);
}

function showReply({ statusCode, statusMsg }: Reply<object>): void {
  showError(statusCode === "00000" ? "" : `${statusMsg} (${statusCode})`);
}

function log(summary: string, event: unknown): void {
  const title = create("summary", `${new Date().toTimeString().slice(0, 8)} ${summary}`);
  element("events").prepend(create("li", create("details", title, create("pre", JSON.stringify(event, null, 2)))));
  element("events").children[MAX_EVENTS]?.remove();
}

function screenPop(call: CallEvent): void {
  const rows = {
    [t("号码", "Number")]: call.userNumberShown || t("未知号码", "Unknown number"),
    [t("归属地", "Area")]: call.userArea,
    [t("队列", "Queue")]: call.queue,
    [t("IVR 输入", "IVR input")]: call.variables === "{}" ? "" : call.variables,
    [t("会话", "Conversation")]: call.conversationSid,
  };
  const nodes = Object.entries(rows).flatMap(([name, value]) => (value ? [create("dt", name), create("dd", value)] : []));
  element("details").replaceChildren(...nodes);
  element("screenPop").classList.toggle("active", call.callState !== "idle");
  element("noCall").hidden = true;
  element("progress").textContent = "";
}

async function request(path: string, options?: RequestInit): Promise<Response> {
  const response = await fetch(path, options);
  if (!response.ok) throw new Error(`${path}: HTTP ${response.status} ${await response.text()}`);
  return response;
}

async function callIn(demo: Demo): Promise<void> {
  showError("");
  element("progress").textContent = t("客户正在拨打热线…", "The customer is calling the hotline…");
  try {
    const body = JSON.stringify({ from: demo.customers[0], to: demo.hotline, keys: "1" });
    await request("/dev/call-in", { method: "POST", headers: { "content-type": "application/json" }, body });
  } catch (error) {
    element("progress").textContent = "";
    showError(error);
  }
}

async function start(): Promise<void> {
  const demo = (await (await request("/dev/crm.json")).json()) as Demo;
  element("hotline").textContent = demo.hotline;
  Object.assign(element("callIn"), { disabled: false, onclick: () => callIn(demo) });
  for (const userNumber of demo.customers) {
    const button = create("button", t("呼叫", "Call"));
    button.onclick = () => PhoneKit.callOut({ userNumber }, showReply);
    element("customers").append(create("li", userNumber, button));
  }
  const reply = await PhoneKit.init({
    url: location.origin,
    appSid: demo.appSid,
    agentNo: demo.agentNo,
    pwd: demo.pwd,
    lang,
    shortcuts: true,
    onConnEvent: (event) => log(`onConnEvent ${event}`, event),
    onStatusEvent(event) {
      log(`onStatusEvent ${event.eventName}`, event);
      if (event.eventName === "login") showError("");
    },
    onCallEvent(event) {
      log(`onCallEvent ${event.eventName}/${event.callSubtype}`, event);
      screenPop(event);
    },
  });
  showReply(reply);
  // After a reload, the agent is still signed in.
  if (reply.data.workStatus === "0") await PhoneKit.login({ phoneType: 3 }, showReply);
  else if (reply.data.pauseCause === "unreachable") await PhoneKit.ready(showReply);
}

document.documentElement.lang = lang;
for (const node of document.querySelectorAll<HTMLElement>("[data-en]")) node.textContent = t(node.textContent, node.dataset.en ?? "");
element<HTMLAnchorElement>("guide").href = `/docs/guides/${lang}/phonekit`;
element<HTMLAnchorElement>("language").href = `?lang=${t("en", "zh")}`;
start().catch(showError);
