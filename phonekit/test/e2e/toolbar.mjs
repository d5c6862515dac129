// The toolbar in strict and narrow pages, across reloads, and under repeated input.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { assertFields } from "./support/agents.mjs";
import { IFRAME, scenario, SCRIPT_TAGS } from "./support/tenant.mjs";
import { hearEachOther, hears, MUSIC } from "./support/tones.mjs";
import { eventually, until } from "./support/wait.mjs";

const html = SCRIPT_TAGS + IFRAME;
const NARROW = `${SCRIPT_TAGS}<div style="width: 320px">${IFRAME}</div>`;
const IDLE = { callState: "idle" };

/** Waits until the control has the focus and accepts input. */
const isFocused = (agent, id) => agent.toolbar(`${id}:focus:not([aria-disabled="true"])`).waitFor();

async function seconds(agent) {
  const [minutes, rest] = (await agent.toolbar("statusTimer").filter({ hasText: ":" }).textContent()).split(":");
  return minutes * 60 + Number(rest);
}

/** The number, state, timer and every button are whole, and nothing covers them. */
async function fits(agent) {
  const hidden = await agent.toolbar("party").evaluate(() =>
    [...document.querySelectorAll("#partyNumber, #callState, #callTimer, #hint b, #status, button")].filter((node) => {
      const { left, right, top, height } = node.getBoundingClientRect();
      return height > 0 && [left + 2, right - 2].some((x) => !node.contains(document.elementFromPoint(x, top + height / 2)));
    }).map((node) => node.id || node.textContent));
  assert.deepEqual(hidden, []);
}

scenario("a strict page signs in from a sandbox, rings without the file, and works by keyboard", async (t) => {
  const policy = `<meta http-equiv="Content-Security-Policy" content="media-src 'none'">`;
  const a = await t.open("1001", { html: policy + html.replace("<iframe", '<iframe sandbox="allow-scripts allow-same-origin"') });
  const press = async (...keys) => {
    for (const key of keys) await a.page.keyboard.press(key);
  };
  await a.ok("initial");
  await a.toolbar("login").click();
  await a.gets("status", "login");
  await isFocused(a, "number");
  await a.toolbar("status").focus();
  await press("ArrowDown", "Escape", "ArrowDown", "ArrowDown", "ArrowDown", "Enter");
  await a.gets("status", "pause", { pauseCause: "meal" });
  // The frame learns of the pause after the page does. Until then, Home would change nothing.
  await a.shows("hint", "暂停期间");
  await press("Home", "Tab");
  await a.gets("status", "ready");

  await a.toolbar("number").focus();
  await t.customer.dial(t.hotline);
  await a.rings(2);
  await until("the ringtone", () => a.page.evaluate(() => window.probe.samples().some((sample) => sample > 0.1)));
  await isFocused(a, "answer");
  // Enter stays down while Answer becomes Hold.
  await a.page.keyboard.down("Enter");
  await a.gets("call", "answered/2");
  await isFocused(a, "holdCall");
  await a.page.keyboard.down("Enter");
  await a.page.keyboard.up("Enter");
  await hearEachOther(a, t.customer);
  await press("Enter");
  await isFocused(a, "retrieveCall");
  await press("Enter");
  await isFocused(a, "holdCall");
  await a.gets("hold", "1 0");

  await a.toolbar("consult").press("Enter");
  await isFocused(a, "target");
  await press("Escape");
  await isFocused(a, "consult");
  await press("Enter");
  await a.page.keyboard.type(`1003\n`);
  await a.shows("notice", "22015");
  assert.equal(a.events("hold").length, 2);
});

scenario("a double click presses one button, and spares the next call", async (t) => {
  const a = await t.signIn("1001", { html });
  /** The second click arrives when the first has taken effect. */
  const doubleClick = async (id, effect) => {
    await a.toolbar(id).click();
    await effect();
    await a.toolbar('hangup[aria-disabled="false"]').waitFor();
    await a.page.mouse.down({ clickCount: 2 });
    await a.page.mouse.up({ clickCount: 2 });
  };
  await t.customer.dial(t.hotline);
  await a.rings(2);
  await doubleClick("answer", () => a.gets("call", "answered/2").then(() => a.toolbar("holdCall").waitFor()));
  await doubleClick("holdCall", () => a.toolbar("retrieveCall").waitFor());
  await hears([a], [t.customer, MUSIC]);
  assert.equal(await a.toolbar("targetForm").isVisible(), false);

  // Two taps are not a double click. The second comes as soon as Hold has replaced Resume.
  await a.toolbar("holdCall").evaluate((hold) => {
    new MutationObserver((_, observer) => hold.hidden || (observer.disconnect(), hold.click())).observe(hold, { attributeFilter: ["hidden"] });
  });
  await a.toolbar("retrieveCall").click();
  await hearEachOther(a, t.customer);
  await a.gets("hold", "1 0");

  const { conversationSid } = a.events("call")[0];
  await t.outside.dial(t.hotline);
  await doubleClick("hangup", () => a.gets("call", "completed/2").then(() => a.rings(2)));
  await a.fails("22012", "hangup", { conversationSid });
  await a.ok("answer");
  await a.gets("call", "answered/2");
  await hearEachOther(a, t.outside);
});

scenario("every page shows the same wrap-up, last call and disposition", { queue: { wrap_up_s: 300, dispositions: ["Solved", "Complaint"] } }, async (t) => {
  const params = { encryptNumber: "true" };
  const a = await t.signIn("1001", { html, params });
  const chosen = (value) => eventually(async () => assert.equal(await a.toolbar("disposition").inputValue(), value));
  const first = await t.callIn(a);
  await a.toolbar("disposition").selectOption("Solved");
  await a.gets("disposition", "Solved", { conversationSid: first.conversationSid });
  await a.reload(params);
  await a.gets("call", "answered/2", { isResumed: "1" });
  await chosen("Solved");
  await t.customer.hangUp();
  await a.gets("call", "completed/2", IDLE);
  await a.gets("status", "completed");
  await sleep(2000);
  const before = await seconds(a);
  const data = await a.reload(params);
  assert.ok(!JSON.stringify(data).includes(t.customer.number));
  await a.shows("hint", `138****${t.customer.number.slice(-4)}`);
  await chosen("Solved");
  const after = await seconds(a);
  assert.ok(after > 200 && after <= before + 1, `${before} s of wrap-up, then ${after} s`);

  await a.toolbar("redial").click();
  await t.customer.answer();
  await a.gets("status", "autoReady");
  const second = await a.gets("call", "up/1");
  await chosen("");
  await a.ok("hangup");
  await a.gets("call", "completed/1", IDLE);
  await a.gets("status", "completed");
  await t.api("agent-states/1001/actions", { action: "disposition", disposition: "Complaint" });
  await chosen("Complaint");
  assertFields(a.events("disposition").at(-1), { conversationSid: second.conversationSid });
  await eventually(async () => {
    const { queues } = await t.api("reports/queues");
    assert.deepEqual(queues.find(({ queue }) => queue === "sales").dispositions, { Solved: 1 });
  });

  await a.ok("pause", { pauseCause: "meal" });
  await a.gets("status", "pause");
  await sleep(2000);
  await a.reload(params);
  assert.ok((await seconds(a)) >= 2);
});

scenario("at 320 px, both agents see who is held and whom the customer hears", async (t) => {
  const [a, b] = [await t.signIn("1001", { html: NARROW }), await t.signIn("1002", { html: NARROW, params: { lang: "en" } })];
  const shows = async (agent, state, hint) => {
    await agent.shows("callState", state);
    await agent.shows("hint", hint);
    await fits(agent);
  };
  await t.callIn(a);
  await shows(a, "通话中", "sales");
  await a.ok("consult", { agentNo: "1002" });
  await b.rings(4);
  await shows(b, "Consultation request", "1001");
  await b.ok("answer");
  await b.gets("call", "answered/4");
  await a.gets("call", "up/5");
  await hears([a, b], [b, a], [t.customer, MUSIC]);
  await shows(a, "客户保持中", /1002.*客户听不到/);
  await shows(b, "Customer on hold", /1001.*Customer cannot hear/);

  await a.toolbar("conference").click();
  await shows(a, "三方通话", /1002.*客户能听到/);
  await b.reload({ lang: "en" });
  await b.gets("call", "answered/4", { isResumed: "1" });
  await shows(b, "Conference", /1001.*Customer can hear/);
  await hearEachOther(a, b, t.customer);
  const parties = JSON.parse(b.events("parties").at(-1).parties);
  assert.deepEqual(parties.map(({ kind, state }) => `${kind} ${state}`), ["customer talking", "agent talking"]);

  await a.ok("hangup");
  await a.gets("call", "completed/5 completed/2", IDLE);
  await b.toolbar("holdCall").waitFor();
  await shows(b, "On a call", /^(?!.*1001)/);
});
