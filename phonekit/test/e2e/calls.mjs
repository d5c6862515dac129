// The call events of docs/spec/CONTACT-CENTRE.md, for one agent.
import assert from "node:assert/strict";
import { assertFields } from "./support/agents.mjs";
import { SipPhone } from "./support/phones.mjs";
import { IFRAME, PASSWORD, scenario, SCRIPT_TAGS } from "./support/tenant.mjs";
import { hearEachOther, hears, MUSIC } from "./support/tones.mjs";
import { eventually } from "./support/wait.mjs";

scenario("callOut on the WebPhone: audio, hold, mute, DTMF and hangup", async (t) => {
  const [a, { customer }] = [await t.signIn(), t];
  const call = await t.callOut(a, { userData: "订单 8731" });
  assertFields(call, { userNumber: customer.number, userNumberType: "2", userArea: "北京市", userData: "订单 8731", agentNumber: "1001" });
  assert.deepEqual(a.events("call").map(({ callState }) => callState), ["ringing", "ringing", "connected"]);
  await hearEachOther(a, customer);
  await a.fails("22011", "callOut", { userNumber: t.outside.number });
  await a.fails("22013", "retrieveCall");

  await a.ok("holdCall");
  await hears([a], [customer, MUSIC]);
  await a.ok("retrieveCall");
  await hearEachOther(a, customer);
  await a.ok("mute");
  await hears([a, customer], [customer]);
  await a.ok("unmute");
  await hearEachOther(a, customer);
  await a.gets("hold", "1 0");
  await a.gets("mute", "1 0");

  await a.ok("sendDtmf", { digits: "110*#" });
  await eventually(() => assert.equal(customer.events("key_heard").map(({ key }) => key).join(""), "110*#"));
  await a.ok("hangup");
  await a.gets("call", "completed/1", { callState: "idle", callSid: call.callSid });
  await customer.isHungUp();
  await a.uses();
});

scenario("an unanswered callOut fails with its cause and has no wrap-up", { queue: { wrap_up_s: 30 } }, async (t) => {
  const a = await t.signIn();
  await a.fails("12005", "callOut", { userNumber: "12" });
  for (const [end, failedCause] of [[() => a.ok("hangup"), "canceled"], [() => t.customer.order({ refuse: { code: 480 } }), "no-answer"]]) {
    await a.ok("callOut", { userNumber: t.customer.number });
    await a.rings(1);
    await end();
    await a.gets("call", "failed/1", { callState: "idle", failedCause });
    await t.customer.isHungUp();
    await a.uses();
  }
});

scenario("callOut and click-to-dial on a PSTN phone ring the agent first", async (t) => {
  const [a, [mobile], userNumber] = [await t.signIn("1001", { phoneType: 2 }), t.mobiles, t.customer.number];
  const click = { action: "click2call", caller: mobile.number, callee: userNumber };
  for (const start of [() => a.ok("callOut", { userNumber }), () => t.api(`/v1/Accounts/${t.sid}/Applications/${t.appSid}/ctc/Conversations`, click)]) {
    await start();
    await mobile.answer();
    await a.gets("call", "up/2°", { callType: "4", callState: "ringing", agentNumber: mobile.number, userNumber });
    await t.customer.answer();
    await a.gets("call", "up/1", { callState: "connected" });
    await hearEachOther(mobile, t.customer);
    await a.ok("hangup");
    await a.gets("call", "completed/1", { callState: "idle" });
    await Promise.all([mobile.isHungUp(), t.customer.isHungUp()]);
  }
});

scenario("a SIP phone dials on its keypad, and waits for bridge after answering automatically", {
  agent: { sip_password: PASSWORD, auto_answer: true },
  queue: { ring_s: 5, pause_after_missed: 1 },
}, async (t) => {
  const a = await t.signIn("1001", { phoneType: 1 });
  const phone = await new SipPhone().register(t.platform, `1001.${t.sid}`, PASSWORD);
  await phone.dial(t.outside.number);
  await t.outside.answer();
  await a.gets("call", "up/1", { callType: "3", userNumber: t.outside.number });
  await a.ok("hangup");
  await a.gets("call", "completed/1");

  await a.ok("callOut", { userNumber: t.customer.number });
  await a.gets("call", "initiated/2 answered/2°", { callType: "4" });
  await t.customer.answer();
  await a.gets("call", "up/1");
  await a.ok("hangup");
  await a.gets("call", "completed/1");
  await t.customer.isHungUp();

  await t.customer.dial(t.hotline);
  // This phone sends no 180.
  await a.gets("call", "initiated/2 answered/2°", { callState: "ringing" });
  await hears([t.customer, MUSIC]);
  await a.gets("call", "failed/2", { callState: "idle" });
  await a.gets("status", "pause", { pauseCause: "missed" });
  await a.ok("ready");
  await a.gets("status", "ready");
  await a.gets("call", "initiated/2 answered/2°");
  await a.ok("bridge");
  await a.gets("call", "answered/2", { callState: "connected" });
  await t.customer.hangUp();
  await a.gets("call", "completed/2");
});

scenario("an inbound call has its screen pop data and takes a disposition", { queue: { wrap_up_s: 300, dispositions: ["已解决", "<b>x</b>"] } }, async (t) => {
  const a = await t.signIn("1001", { html: SCRIPT_TAGS + IFRAME });
  await t.customer.dial(t.menu, { keys: ",8731" });
  await a.gets("call", "initiated/2", { callType: "1", userNumber: t.customer.number, userArea: "北京市", queue: "sales", variables: '{"order":"8731"}' });
  await a.shows("partyNumber", t.customer.number);
  await a.shows("partyArea", "北京市");
  await a.gets("call", "ringing/2");
  await a.toolbar("answer").click();
  await hearEachOther(a, t.customer);
  await t.customer.hangUp();
  await a.gets("call", "answered/2 completed/2");
  await a.gets("status", "completed");
  await a.fails("12002", "disposition", { disposition: "other" });
  await a.toolbar("disposition").selectOption({ label: "<b>x</b>" });
  await eventually(async () => {
    const { queues } = await t.api("reports/queues");
    assert.deepEqual(queues.find(({ queue }) => queue === "sales").dispositions, { "<b>x</b>": 1 });
  });
});

scenario("a back-end call reaches a WebPhone that answers automatically", { agent: { auto_answer: true } }, async (t) => {
  const a = await t.signIn();
  const { conversationSid } = await t.api("queue-calls", { appSid: t.appSid, queue: "sales", to: t.customer.number, userData: "renewal" });
  await t.customer.answer();
  await a.gets("call", "up/2", { callType: "2", conversationSid, userData: "renewal", userNumber: t.customer.number });
  await hearEachOther(a, t.customer);
  await a.ok("hangup");
  await a.gets("call", "completed/2");
});

scenario("a page can answer, dial and cancel as soon as an event or reply arrives", async (t) => {
  const a = await t.signIn();
  await a.page.evaluate((userNumber) => {
    const { PhoneKit } = window;
    window.replies = [];
    const note = ({ statusCode }) => window.replies.push(statusCode);
    PhoneKit.on("call", async ({ eventName, callSubtype }) => {
      const step = `${eventName}/${callSubtype}`;
      if (step === "initiated/2") await PhoneKit.answer(note);
      if (eventName === "completed") await PhoneKit.callOut({ userNumber }, note);
      if (step === "completed/1") await PhoneKit.hangup(note);
    });
  }, t.outside.number);
  const accepted = (count) => eventually(async () => assert.deepEqual(await a.page.evaluate(() => window.replies), Array(count).fill("00000")));
  await t.customer.dial(t.hotline);
  await accepted(1);
  await a.gets("call", "up/2");
  await hearEachOther(a, t.customer);
  await t.customer.hangUp();
  await accepted(2);
  await t.outside.answer();
  await a.gets("call", "completed/2 up/1");
  await hearEachOther(a, t.outside);
  await t.outside.hangUp();
  await accepted(4);
  await a.gets("call", "completed/1 failed/1", { failedCause: "canceled", callState: "idle" });
  await a.uses();
});

scenario("encryptNumber keeps the number out of the page, and callOut accepts its token", async (t) => {
  const a = await t.open("1001", { html: SCRIPT_TAGS + IFRAME });
  let received = "";
  a.page.on("websocket", (socket) => socket.on("framereceived", ({ payload }) => (received += payload)));
  await a.ok("initial", { encryptNumber: "true" });
  await a.ok("login", { phoneType: 3 });
  await a.gets("status", "login");
  const { userNumber } = await t.callIn(a);
  await a.shows("partyNumber", `138****${t.customer.number.slice(-4)}`);
  await a.ok("hangup");
  await a.gets("call", "completed/2", { userArea: "北京市" });
  await t.callOut(a, { userNumber });
  await hearEachOther(a, t.customer);
  assert.match(received, /INVITE sip:/);
  assert.ok(!received.includes(t.customer.number));
});
