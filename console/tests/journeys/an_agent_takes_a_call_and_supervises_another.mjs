// Agent 1001 keeps a browser call across pages, then supervises and signs out agent 1002. Reports count both calls.
import assert from "node:assert/strict";
import { columns, downloadXlsx } from "../xlsx.mjs";

export default async ({ api, open, signIn, go, until, picture }) => {
  const act = (agent, action) => api(`/api/v1/agent-states/${agent}/actions`, { method: "POST", body: { action } });
  const callIn = (from) => api("/dev/call-in", { method: "POST", body: { from, keys: "1" } });
  const is = (agent, activity) => until(`${agent} is ${activity}`, async () => (await api(`/api/v1/agent-states/${agent}`)).activity === activity);
  const page = await open();
  await page.addInitScript(() => {
    window.RTCPeerConnection = new Proxy(RTCPeerConnection, { construct: (Class, args) => (window.peer = new Class(...args)) });
  });
  const packets = () => page.evaluate(async () => [...(await window.peer.getStats()).values()].find(({ type }) => type === "inbound-rtp")?.packetsReceived ?? 0);
  const row = (name) => page.getByRole("row", { name });
  const bar = page.frameLocator(".phone-bar");
  await signIn(page);
  await go(page, "工作台");
  await bar.locator("#login").click();
  await is("1001", "ready");
  await callIn("13800100077");
  await bar.locator("#answer").click();
  await bar.locator("#party", { hasText: "13800100077" }).getByText("通话中").waitFor();
  await picture(page, "desk");

  await go(page, "监控大屏");
  await row("1001").getByText("通话中").waitFor();
  const before = await packets();
  await until("audio keeps arriving", async () => (await packets()) > before + 25);
  await act("1002", "login");
  await callIn("13800100078");
  await is("1002", "talking");
  await bar.locator("#hangup").click();
  await bar.locator("#logout").click();
  await is("1001", "signed_off");

  await page.evaluate(() => window.PhoneKit.on("supervise", ({ mode, state, coAgentNo }) => (window.supervision = `${mode} ${coAgentNo} ${state}`)));
  for (const [name, mode] of [["监听", "monitor"], ["耳语", "whisper"], ["强插", "barge"]]) {
    await row("1002").getByRole("button", { name }).click();
    await until(mode, async () => (await page.evaluate(() => window.supervision)) === `${mode} 1002 connected`);
  }
  await bar.locator("#hangup").waitFor();
  await picture(page, "wallboard");
  await bar.locator("#hangup").click();
  await is("1001", "paused");
  await act("1002", "hangup");
  await row("1002").getByRole("button", { name: "强制签出" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "强制签出" }).click();
  await row("1002").getByText("离线值班").waitFor();

  await until("both calls are counted", async () => (await api("/api/v1/reports/queues?since=" + new Date(Date.now() - 3_600_000).toISOString())).total.answered === 2);
  await go(page, "报表");
  await page.getByRole("button", { name: "近 7 天" }).click();
  await page.getByText("2 通已接听").waitFor();
  const { sheets } = await downloadXlsx(page.getByRole("button", { name: "下载 Excel" }));
  assert.deepEqual(columns(sheets["按队列"], "队列", "接听"), [["销售", 2]]);
  await picture(page, "report-queues");
  await page.getByRole("tab", { name: "坐席" }).click();
  assert.equal(await row("1002").locator("[data-title=队列通话]").innerText(), "1");
  await picture(page, "report-agents");
  await page.getByRole("link", { name: "1002" }).click();
  await row("通话中").waitFor();
};
