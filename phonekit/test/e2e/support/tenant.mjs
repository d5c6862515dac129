// Each test has its own account, so tests can share a server and run in parallel.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { AgentPage, AgentSocket } from "./agents.mjs";
import { launchFirefox } from "./firefox.mjs";
import { LOOPBACK, Relay } from "./net.mjs";
import { Handset } from "./phones.mjs";
import { installProbe } from "./probe.mjs";
import { RATE, TONES } from "./tones.mjs";

const blocks = readFileSync(new URL("../../../../docs/spec/interface-zh.txt", import.meta.url), "utf8").split("```");
/** The code samples of the interface document, sections 2.2 and 2.3. */
export const [SCRIPT_TAGS, IFRAME, INITIAL_SAMPLE] = ["// 引入工具包", "// 嵌入电话条", "// 初始化工具包"].map((mark) => blocks.find((block) => block.includes(mark)));
export const PASSWORD = "test-password-1";
export const scenarios = [];

/**
 * Declares a test. Options: `group` (see main.mjs), fields for the `queue` sales and the `agent` 1001, `hasRoles` (1003 is a
 * supervisor and 1002 is not), `hasCallbacks`, `hasTurn`, and `neighbour` (the options of a second account).
 */
export function scenario(name, ...rest) {
  scenarios.push({ name, run: rest.pop(), options: rest.pop() ?? {} });
}

const randomId = () => randomBytes(16).toString("hex");

export class Tenant {
  sid = randomId();
  secret = randomId();
  appSid = randomId();
  agents = [];
  #resources = [];

  constructor(platform, index, options) {
    const id = String(index).padStart(3, "0");
    Object.assign(this, { platform, options, hotline: `01080001${id}`, menu: `01080002${id}` });
    this.handsets = ["customer", "outside", "1001", "1002", "1003"].map((name, position) => new Handset(platform, name, `1380010${position}${id}`));
    [this.customer, this.outside, ...this.mobiles] = this.handsets;
    if (options.neighbour) this.neighbour = new Tenant(platform, index + 500, options.neighbour);
  }

  document() {
    const { appSid: application, options, platform } = this;
    const users = options.hasRoles ? ["agent", "supervisor"].map((role) => ({ email: `${role}@${this.sid}.example`, password: PASSWORD, role })) : [];
    const agents = [{ queues: { sales: 1 }, ...options.agent }, { queues: { support: 1 }, user: users[0]?.email }, { user: users[1]?.email }];
    const flow = (name, steps) => ({ name, application, start: Object.keys(steps)[0], steps });
    return {
      sid: this.sid,
      token: this.secret,
      name: this.hotline,
      users,
      caller_ids: [{ number: this.hotline, trunks: ["carrier"] }],
      applications: [{ sid: application, name: "crm", webhook_secret: `whsec_${btoa(this.secret)}`, origins: [platform.crm], agent_url: options.hasCallbacks && `http://${LOOPBACK}:${platform.crmPort}/` }],
      inbound_numbers: [
        { number: this.hotline, application, to: { queue: "sales" } },
        { number: this.menu, application, to: { flow: "order" } },
      ],
      flows: [
        flow("order", {
          ask: { collect: { say: [{ type: "digits", content: "1" }], keep_as: "order", max_digits: 4, next: "sales", otherwise: "sales" } },
          sales: { queue: { queue: "sales" } },
        }),
        flow("to-sales", { sales: { queue: { queue: "sales" } } }),
      ],
      queues: [{ name: "sales", wrap_up_s: 0, ring_s: 90, ...options.queue }, { name: "support", wrap_up_s: 0, ring_s: 90 }],
      agents: this.mobiles.map(({ name, number }, index) => ({ number: name, pstn_number: number, ...agents[index] })),
    };
  }

  fetch(path, body) {
    const headers = { authorization: `Basic ${btoa(`${this.sid}:${this.secret}`)}`, "content-type": "application/json" };
    return fetch(new URL(path, `${this.platform.url}/api/v1/`), { method: body ? "POST" : "GET", headers, body: JSON.stringify(body) });
  }

  async api(path, body) {
    const response = await this.fetch(path, body);
    const text = await response.text();
    assert.ok(response.ok, `${path}: ${response.status} ${text}`);
    return JSON.parse(text);
  }

  async credentials(agentNo) {
    const { token } = await this.api(`applications/${this.appSid}/browser-tokens`, { agentNo });
    return { url: this.platform.url, appSid: this.appSid, agentNo, token };
  }

  /** Opens a CRM page, in a browser profile of its own if `permissions` is given, or in Firefox. */
  async open(agentNo = "1001", { html = SCRIPT_TAGS, origin = this.platform.crm, permissions, hz = TONES[agentNo], isFirefox } = {}) {
    const context = permissions ? this.#own(await this.platform.browser.newContext({ permissions })) : this.platform.context;
    const page = isFirefox ? await this.#own(await launchFirefox(hz)).newPage() : this.#own(await context.newPage());
    const agent = new AgentPage(page, await this.credentials(agentNo));
    this.agents.push(agent);
    const path = randomId();
    this.platform.files[path] = `<!doctype html>${html}`;
    if (isFirefox) await page.evaluateOnNewDocument(installProbe, { rate: RATE });
    else await page.addInitScript(installProbe, { hz, rate: RATE });
    await agent.page.goto(`${origin}/${path}`);
    return agent;
  }

  async signIn(agentNo, { phoneType = 3, params, ...page } = {}) {
    const agent = await this.open(agentNo, page);
    await agent.ok("initial", params);
    await agent.gets("conn", "connected auth_succ");
    await agent.ok("login", { phoneType });
    await agent.gets("status", "login", { workStatus: "ready" });
    return agent;
  }

  /** Opens a CTI socket, without authenticating. */
  async socket(agentNo) {
    const agent = await new AgentSocket(await this.credentials(agentNo)).open();
    this.agents.push(agent);
    this.#own({ close: () => agent.socket.terminate() });
    return agent;
  }

  async relay() {
    return this.#own(await new Relay().start(this.platform.httpPort));
  }

  /** Connects the customer to a WebPhone agent through the hotline. Returns the last event. */
  async callIn(agent) {
    await this.customer.dial(this.hotline);
    return agent.answers(2, { callType: "1" });
  }

  async callOut(agent, params) {
    const { conversationSid } = await agent.ok("callOut", { userNumber: this.customer.number, ...params });
    await this.customer.answer();
    return agent.gets("call", "up/1", { conversationSid, callType: "4", callState: "connected", isBridged: "1" });
  }

  async close() {
    await Promise.allSettled([this.customer.hangUp(), this.neighbour?.close(), ...this.#resources.map((resource) => resource.close())]);
  }

  #own(resource) {
    this.#resources.push(resource);
    return resource;
  }
}
