// Embedding, and the connection and status events of docs/spec/CONTACT-CENTRE.md.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { assertFields } from "./support/agents.mjs";
import { IFRAME, INITIAL_SAMPLE, PASSWORD, scenario, SCRIPT_TAGS } from "./support/tenant.mjs";
import { hearEachOther, hears } from "./support/tones.mjs";
import { eventually, until } from "./support/wait.mjs";

const WITH_PASSWORD = { agent: { password: PASSWORD } };

scenario("the interface document's samples place a call from another origin", WITH_PASSWORD, async (t) => {
  const values = { "CTI 服务器地址": t.platform.url, "应用 id": t.appSid, 坐席号: "1001", 坐席密码: PASSWORD };
  const sample = INITIAL_SAMPLE.replace(/"\{(.+?)\}"/g, (_, name) => `"${values[name]}"`);
  // Uses Chromium's own fake microphone, which beeps.
  const a = await t.open("1001", { html: SCRIPT_TAGS + IFRAME + sample, hz: 0 });
  await a.toolbar("login").click();
  await a.toolbar("number").fill(t.customer.number);
  await a.toolbar("callOut").click();
  await t.customer.answer();
  await hears([a, t.customer]);
  await until("a beep", async () => (await t.customer.record(sleep(600))).some((sample) => sample > 0.05));
  await a.toolbar("hangup").click();
  await t.customer.isHungUp();
  await a.uses();
  await a.toolbar("logout").click();
  await a.toolbar("login").waitFor();
});

scenario("the server's toolbar works with third-party cookies blocked, on listed origins only", async (t) => {
  const html = (SCRIPT_TAGS + IFRAME).replaceAll('src="', `src="${t.platform.url}`);
  const a = await t.signIn("1001", { html, params: { lang: "en" } });
  const cookies = await a.toolbar("agent").evaluate(() => {
    document.cookie = "test=1; SameSite=None; Secure";
    return document.cookie;
  });
  assert.equal(cookies, "");
  await t.customer.dial(t.hotline);
  await a.uses({ playing: ["ringtone"] });
  await a.shows("answer", "Answer");
  await a.toolbar("answer").click();
  await a.gets("call", "up/2");
  await hearEachOther(a, t.customer);
  assert.deepEqual(await a.page.context().cookies(), []);

  const unlisted = await t.open("1002", { html, origin: `http://127.0.0.1:${t.platform.crmPort}` });
  await eventually(() => assert.match(unlisted.page.frames()[1].url(), /^chrome-error:/));
  await unlisted.fails("10006", "initial");
  await unlisted.gets("conn", "connected auth_fail disconnected");
});

scenario("initial reports each failure without retrying, and accepts a password or token", WITH_PASSWORD, async (t) => {
  const [a, relay] = [await t.open(), await t.relay()];
  const password = { token: "", pwd: PASSWORD };
  const { token } = await t.credentials("1002");
  for (const wrong of [{ appSid: "0".repeat(32) }, { agentNo: "9999" }, { pwd: "wrong" }, { token: "wrong" }, { token }]) {
    await a.fails("10009", "initial", { ...password, ...wrong });
    await a.gets("conn", "connected auth_fail disconnected");
  }
  // A retry would start within 250 ms.
  await sleep(600);
  relay.cut();
  await a.fails("90003", "initial", { url: relay.url });
  await a.gets("conn", "connect_fail");
  for (const credential of [password, { agentNo: 1001 }]) {
    const data = await a.ok("initial", credential);
    await a.gets("conn", "connected auth_succ");
    assertFields(data, { workStatus: "0", phoneType: "3", pstnNumber: t.mobiles[0].number, sipNumber: `1001.${t.sid}` });
    assert.match(data.wsAddr, /^ws:\/\//);
    assert.ok(data.sipPwd);
  }
});

scenario("after a break, PhoneKit reconnects and delivers missed events once", async (t) => {
  const relay = await t.relay();
  const a = await t.signIn("1001", { phoneType: 2, params: { url: relay.url } });
  relay.reset();
  await a.gets("conn", "disconnected connect_fail");
  for (const action of ["pause", "ready"]) await t.api("agent-states/1001/actions", { action });
  relay.restore();
  await a.gets("status", "pause ready");
  assert.match(a.events("conn").join(" "), /^connected auth_succ disconnected (connect_fail )+connected auth_succ$/);
  await a.ok("logout");
  await a.gets("status", "logout");
});

scenario("each status change emits one event, after its callback", async (t) => {
  const a = await t.open();
  await a.ok("initial");
  await a.fails("22010", "ready");
  await a.fails("22010", "callOut", { userNumber: t.customer.number });
  for (const [op, params, fields] of [
    ["login", { phoneType: 3, workStatus: 2 }, { workStatus: "pause", appSid: t.appSid }],
    ["ready", undefined, { workStatus: "ready", pauseCause: "" }],
    ["pause", { pauseCause: "午餐" }, { workStatus: "pause", pauseCause: "午餐" }],
    ["logout", undefined, { workStatus: "" }],
    ["login", { phoneType: "2" }, { workStatus: "ready" }],
  ]) {
    await a.ok(op, params);
    await a.gets("status", op, fields);
    assert.deepEqual(a.log.slice(-2).map(({ kind }) => kind), ["reply", "status"]);
    await a.ok(op, params);
  }
  for (const op of ["hangup", "bridge", "holdCall", "retrieveCall", "mute", "conference"]) await a.fails("22012", op);
  assertFields(await a.ok("initial"), { phoneType: "2", workStatus: "1" });
});

scenario("wrap-up ends with autoReady, or with pause if the agent had paused", { queue: { wrap_up_s: 1 } }, async (t) => {
  const a = await t.signIn();
  await t.callIn(a);
  await a.fails("22011", "logout");
  await t.customer.hangUp();
  await a.gets("call", "completed/2", { callState: "idle" });
  await a.gets("status", "completed", { workStatus: "pause", pauseCause: "wrapup", wrapupTime: "1" });
  await a.gets("status", "autoReady", { workStatus: "ready", readyCause: "wrapup" });
  assert.deepEqual(a.log.map(({ kind }) => kind).filter((kind) => kind !== "warning").slice(-3), ["call", "status", "status"]);

  await a.ok("pause", { pauseCause: "wc" });
  await t.callOut(a);
  await a.ok("hangup");
  await a.gets("call", "completed/1");
  await a.gets("status", "pause completed pause", { pauseCause: "wc" });
});

scenario("callOut, ready, pause and logout end wrap-up early", { queue: { wrap_up_s: 300 } }, async (t) => {
  const a = await t.signIn();
  for (const op of [undefined, "ready", "pause", "logout"]) {
    await t.callOut(a);
    await a.ok("hangup");
    await a.gets("call", "completed/1");
    // The second call starts during the wrap-up of the first.
    await a.gets("status", op === "ready" ? "autoReady completed" : "completed", { wrapupTime: "300" });
    if (!op) continue;
    await a.ok(op);
    await a.gets("status", op);
  }
});

scenario("a missed call pauses the agent", { queue: { ring_s: 5, pause_after_missed: 1 } }, async (t) => {
  const a = await t.signIn();
  await t.customer.dial(t.hotline);
  await a.rings(2);
  await a.gets("call", "failed/2", { callState: "idle", failedCause: "time-out" });
  await a.gets("status", "pause", { pauseCause: "missed" });
  await a.uses();
});
