// After a shift, a supervisor who knows four digits of a customer's number hears the call. Call
// records, recordings, live calls and timelines name the customer, queue, agent and outcome.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { CALLEES, CALLERS, agents, changeResource, playShift, staffHotline } from "../shift.mjs";
import { readXlsx } from "../xlsx.mjs";

const SUPERVISOR = { email: "supervisor@example.com", password: "a long enough password" };
const ON_HOLIDAY = "13800106750";
const NOTE = "=1+1 <b>发票</b>\n周五再联系";
const [SALES, SUPPORT] = ["销售一号 1002", "售后一号 1003"];
const COLUMNS = ["客户号码", "类型", "队列", "坐席", "结果"];
const ROWS = [
  [CALLERS.sales, "呼入", "销售咨询", SALES, "已接听"],
  [CALLERS.support, "呼入", "售后服务", SUPPORT, "已接听"],
  [CALLERS.transferred, "呼入", "销售咨询 → 售后服务", `${SALES} → ${SUPPORT}`, "已接听"],
  [CALLERS.leftMenu, "呼入", "", "", "IVR 放弃"],
  [CALLERS.leftQueue, "呼入", "销售咨询", "", "排队放弃"],
  [CALLERS.voicemail, "呼入", "", "", "已留言"],
  [ON_HOLIDAY, "呼入", "", "", "非工作时间"],
  [CALLEES.agentCall, "坐席外呼", "", SUPPORT, "已接听"],
  [CALLEES.queueCall, "队列外呼", "销售咨询", SALES, "已接听"],
  [CALLEES.busy, "点击呼叫", "", "13800100050", "占线"],
].sort();

/** Closes the hotline for a special day, and calls it. */
async function callOnHoliday(world) {
  const { api, until } = world;
  const day = (offset) => new Date(Date.now() + offset * 86_400_000).toISOString().slice(0, 10);
  const body = { name: "office", title: "客服时间", hours: [{ from: "09:00", to: "18:00" }], special_days: [{ from: day(-1), to: day(2), title: "公司年会" }] };
  await api("/api/v1/schedules/office", { method: "PUT", body });
  const { steps } = (await api("/api/v1/flows/hotline")).document;
  steps.hours = { title: "是否上班", hours: { schedule: "office", open: "menu", closed: "goodbye" } };
  await changeResource(world, "flows/hotline", { start: "hours", steps });
  const { conversationSid } = await api("/dev/call-in", { method: "POST", body: { from: ON_HOLIDAY, keys: "", seconds: 1 } });
  await until("the call has ended", () => api(`/api/v1/cdrs/${conversationSid}`).catch(() => false));
  return conversationSid;
}

export default async (world) => {
  const { api, axe, go, open, owner, signIn, until, picture } = world;
  await staffHotline(world);
  const post = (path, body, headers) => api(`/api/v1/${path}`, { method: "POST", body, headers });
  const authorization = `Bearer ${(await post("sessions", owner)).accessToken}`;
  const { url } = await post("invitations", { email: SUPERVISOR.email, role: "supervisor" }, { authorization });
  await post("invitations/accept", { token: url.split("#token=")[1], password: SUPERVISOR.password });
  const page = await open();
  await signIn(page, SUPERVISOR);

  await go(page, "实时通话");
  const ids = await playShift(world, async () => {
    await page.getByRole("row", { name: new RegExp(`排队中.*${CALLERS.transferred}.*销售咨询`) }).waitFor();
    await page.getByRole("row", { name: new RegExp(`通话中.*${CALLERS.sales}.*销售咨询.*${SALES}`) }).waitFor();
    await picture(page, "live-calls");
  });
  ids.onHoliday = await callOnHoliday(world);
  await agents(world).act("1002", "note", { note: NOTE, conversationSid: ids.sales });

  // From the home page to the sound.
  await page.goto("/");
  await page.evaluate(() => {
    window.clicks = 0;
    document.addEventListener("pointerdown", () => window.clicks++, true);
  });
  await page.getByRole("searchbox").click();
  await page.keyboard.type(`${CALLERS.sales.slice(-4)}\n`);
  await page.waitForURL(/\/calls\?number=/);
  await page.getByRole("button", { name: "播放" }).click();
  await page.getByRole("dialog").getByText(CALLERS.sales).waitFor();
  await page.getByRole("dialog").locator("audio").evaluate((audio) => {
    const context = new AudioContext();
    window.analyser = new AnalyserNode(context, { fftSize: 32_768 });
    context.createMediaElementSource(audio).connect(window.analyser).connect(context.destination);
    audio.loop = true;
  });
  await page.waitForFunction(() => {
    const samples = new Float32Array(window.analyser.fftSize);
    window.analyser.getFloatTimeDomainData(samples);
    return samples.some((sample) => Math.abs(sample) > 0.02);
  });
  assert.equal(await page.evaluate(() => window.clicks), 2);
  await axe(page, "the player");
  await picture(page, "call-player");
  await page.keyboard.press("Escape");
  await page.locator("audio").waitFor({ state: "detached" });

  const cells = (title) => page.locator(`td[data-title=${title}]`).allInnerTexts();
  const lists = (...numbers) => until(`the list is ${numbers}`, async () => `${(await cells("客户号码")).sort()}` === `${numbers.sort()}`);
  const choose = (name, label) => page.getByRole("combobox", { name, exact: true }).selectOption({ label });
  // The unfiltered list is still loading when the next filter is chosen.
  await page.route(/\/cdrs\?limit=50&summary=true$/, () => {});
  for (const [outcome, ...callers] of [["IVR 放弃", CALLERS.leftMenu], ["排队放弃", CALLERS.leftQueue], ["已留言", CALLERS.voicemail], ["全部未接来电", CALLERS.leftMenu, CALLERS.leftQueue, CALLERS.voicemail, ON_HOLIDAY]]) {
    await page.getByRole("button", { name: "清除" }).click();
    await choose("结果", outcome);
    await lists(...callers);
  }
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.getByRole("button", { name: "清除" }).click();
  await choose("队列", "售后服务");
  await lists(CALLERS.support, CALLERS.transferred);
  await page.getByRole("button", { name: "清除" }).click();
  await lists(...ROWS.map(([number]) => number));
  const columns = await Promise.all(COLUMNS.map(cells));
  assert.deepEqual(ROWS.map((_, row) => columns.map((column) => column[row].trim())).sort(), ROWS);
  await picture(page, "call-records-shift");

  await page.getByRole("button", { name: "导出" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "导出" }).click();
  const download = page.waitForEvent("download");
  await page.getByRole("dialog").getByRole("link", { name: "下载" }).click();
  const [[headers, ...rows]] = Object.values(readXlsx(readFileSync(await (await download).path())));
  assert.deepEqual(rows.map((row) => COLUMNS.map((title) => row[headers.indexOf(title)] ?? "")).sort(), ROWS);
  await page.keyboard.press("Escape");
  assert.deepEqual(rows.map((row) => row[headers.indexOf("通话备注")]).filter(Boolean), [NOTE]);

  await page.goto("/calls?note=发票");
  await lists(CALLERS.sales);
  assert.deepEqual(await cells("通话备注"), [NOTE]);
  await choose("通话小结", "待跟进");
  await page.getByText("没有符合条件的话单").waitFor();
  await choose("通话小结", "已成交");
  await page.locator("a.row").click();
  assert.equal(await page.locator(".summary .call-note").innerText(), NOTE);

  await go(page, "录音");
  await choose("坐席", "售后一号 (1003)");
  await lists(CALLERS.support, CALLERS.transferred, CALLEES.agentCall);
  await picture(page, "recordings");
  await page.getByLabel("号码", { exact: true }).fill(CALLERS.transferred.slice(-4));
  await page.keyboard.press("Enter");
  await lists(CALLERS.transferred);

  for (const [call, story] of [
    ["onHoliday", /是否上班.*按“客服时间”判断为节假日（公司年会）.*结束语.*完成：非工作时间/],
    ["voicemail", /主菜单.*客户留言.*开始留言.*完成：已留言/],
    ["transferred", /进入队列 销售咨询.*销售一号 1002：转接.*分配给坐席 售后一号 1003.*完成：已接听/],
  ]) {
    await page.goto(`/conversations/${ids[call]}`);
    await page.locator(".story", { hasText: story }).waitFor();
    await picture(page, `timeline-${call}`);
  }
};
