// After the calls of shift.mjs, pages, links and downloads show the script's figures. Its missed calls are then followed up.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { CALLEES, CALLERS, agents, playShift, staffHotline } from "../shift.mjs";
import { columns, downloadXlsx } from "../xlsx.mjs";

const { sales, support, transferred, leftMenu, leftQueue, voicemail } = CALLERS;
const INBOUND = [[sales, "已接听"], [support, "已接听"], [transferred, "已接听"], [leftMenu, "IVR 放弃"], [leftQueue, "排队放弃"], [voicemail, "已留言"]];
// Offered, answered and abandoned. 销售咨询 also connected the queue call.
const QUEUES = [["销售咨询", 4, 3, 1], ["售后服务", 2, 2, 0]];
// Calls, queue calls and missed offers.
const AGENTS = [["销售一号", 3, 3, 0], ["售后一号", 3, 2, 0]];
// Calls, answered and abandoned in the IVR.
const STEPS = [["转销售", 3, 2, 0], ["主菜单", 1, 0, 1], ["客户留言", 1, 0, 0], ["转售后", 1, 1, 0]];

export default async (world) => {
  const { open, signIn, go, until, picture, axe } = world;
  await staffHotline(world);
  const page = await open();
  const button = (name, within = page) => within.getByRole("button", { name, exact: true });
  const row = (name) => page.getByRole("row", { name });
  const figure = (name, title) => row(name).locator(`[data-title="${title}"] a`);
  const card = (name) => page.locator(".figures > *", { has: page.getByRole("heading", { name, exact: true }) });
  const cardShows = (name, value, note = "") => card(name).filter({ hasText: note }).getByText(value, { exact: true }).waitFor();
  const sorted = (rows) => rows.map((cells) => cells.join(" | ")).sort();
  /** Waits until the table with these columns has exactly these rows. */
  const tableShows = async (titles, expected) => {
    let shown;
    const read = (rows, titles) => rows.map((row) => titles.map((title) => row.querySelector(`[data-title="${title}"]`)?.innerText.trim().split("\n")[0]));
    await until(titles, async () => {
      shown = sorted((await page.locator("tbody tr").evaluateAll(read, titles)).filter((cells) => cells.every((cell) => typeof cell === "string")));
      return isDeepStrictEqual(shown, sorted(expected));
    }).catch(() => assert.deepEqual(shown, sorted(expected)));
  };
  const leadsTo = async (link, customers) => {
    await link.click();
    await tableShows(["客户号码"], customers.map((number) => [number]));
    await page.goBack();
  };
  const workbook = async (name) => {
    const file = await downloadXlsx(button("下载 Excel"));
    assert.match(file.name, new RegExp(`^${name}_\\d{4}-[\\d-]+\\.xlsx$`));
    return file.sheets;
  };
  const review = async (name) => {
    await picture(page, `shift-${name}`);
    await axe(page, name);
  };

  await signIn(page);
  await go(page, "监控大屏");
  await row("1001").waitFor();
  await page.locator("[name=agents]").selectOption({ label: "隐藏未签入" });
  await playShift(world, async () => {
    await page.locator(".callers li", { hasText: transferred }).getByText("销售咨询").waitFor();
    await tableShows(["姓名", "状态", "队列"], [["销售一号", "通话中", "销售咨询"], ["售后一号", "通话中", "售后服务"]]);
    await button("全屏").click();
    await page.locator(".wall:fullscreen").waitFor();
    await picture(page, "shift-wall");
    await button("退出全屏").click();
  });

  await go(page, "概览");
  await cardShows("今日呼入接听率", "50.0 %", "3 / 6");
  await cardShows("今日呼出接通率", "66.7 %", "2 / 3");
  await page.getByRole("img", { name: "呼入 6 · 人工接听 3" }).waitFor();
  await page.getByRole("img", { name: "呼出 3 · 接通 2" }).waitFor();
  await review("overview");
  const seconds = (text) => text.split(":").reduce((sum, part) => sum * 60 + (Number(part) || 0), 0);
  const talkTime = seconds(await card("今日通话时长").locator("strong").innerText());
  await leadsTo(card("今日呼出接通率"), Object.values(CALLEES));
  await card("今日呼入接听率").click();
  await tableShows(["客户号码", "结果"], INBOUND);
  await row(transferred).getByText("销售咨询 → 售后服务").waitFor();

  await page.goto("/calls");
  const records = [...INBOUND, [CALLEES.agentCall, "已接听"], [CALLEES.queueCall, "已接听"], [CALLEES.busy, "占线"]];
  await tableShows(["客户号码", "结果"], records);
  await review("calls");
  await button("导出").click();
  const dialog = page.getByRole("dialog");
  await dialog.locator("[type=submit]").click();
  const [exported] = Object.values((await downloadXlsx(dialog.getByText("下载", { exact: true }))).sheets);
  assert.deepEqual(sorted(columns(exported, "客户号码", "结果")), sorted(records));
  assert.equal(columns(exported, "通话时长（秒）").reduce((sum, [talk]) => sum + talk, 0), talkTime);
  await page.keyboard.press("Escape");

  for (const name of ["监控大屏", "今日队列"]) {
    await go(page, name);
    await page.getByRole("heading", { name, level: 1 }).waitFor();
    await cardShows("今日呼入接听率", "50.0 %", "3 / 6");
    await tableShows(["队列", "今日进线", "接听", "放弃"], QUEUES);
    if (name === "监控大屏") await tableShows(["坐席工号", "今日通话"], [["1001", 0], ["1002", 3], ["1003", 3]]);
  }
  await cardShows("待处理的未接来电", "3");
  await cardShows("未听留言", "1");
  await review("today");
  await leadsTo(figure("销售咨询", "放弃"), [leftQueue]);

  await go(page, "报表");
  await tableShows(["队列", "进线", "接听", "放弃"], QUEUES);
  await cardShows("放弃率", "16.7 %");
  await review("queues");
  let sheets = await workbook("队列报表");
  assert.deepEqual(columns(sheets["汇总"], "进线", "接听", "放弃率"), [[6, 5, 1 / 6]]);
  assert.deepEqual(columns(sheets["按队列"], "队列", "进线", "接听", "放弃"), QUEUES);
  assert.equal(columns(sheets["分时段"], "进线").reduce((sum, [calls]) => sum + calls, 0), 6);
  assert.deepEqual(sheets["通话小结"].slice(1), [["销售咨询", "已成交", 1]]);
  await leadsTo(figure("销售咨询", "接听"), [sales, transferred, CALLEES.queueCall]);
  await leadsTo(figure("售后服务", "进线"), [support, transferred]);

  await page.getByRole("tab", { name: "呼入与语音导航" }).click();
  await tableShows(["语音导航的最后步骤", "呼入量", "已接听", "IVR 放弃"], STEPS.map(([step, ...counts]) => [`客服热线 › ${step}`, ...counts]));
  await review("inbound");
  sheets = await workbook("呼入报表");
  assert.deepEqual(columns(sheets["汇总"], "呼入量", "接听率", "未接来电", "IVR 放弃", "排队放弃", "已留言"), [[6, 0.5, 3, 1, 1, 1]]);
  assert.deepEqual(columns(sheets["按语音导航步骤"], "最后步骤", "呼入量", "已接听", "IVR 放弃"), STEPS);
  await leadsTo(figure("主菜单", "IVR 放弃"), [leftMenu]);
  await leadsTo(figure("01080001001", "已接听"), [sales, support, transferred]);
  await leadsTo(card("未接来电"), [leftMenu, leftQueue, voicemail]);

  await page.getByRole("tab", { name: "坐席" }).click();
  await tableShows(["姓名", "通话数", "队列通话", "漏接"], AGENTS);
  await review("agents");
  assert.deepEqual(columns((await workbook("坐席报表"))["按坐席"], "姓名", "通话数", "队列通话", "漏接"), AGENTS);
  await leadsTo(figure("售后一号", "通话数"), [support, transferred, CALLEES.agentCall]);

  // Billing counts every pick-up, and both legs of a click-to-call.
  await go(page, "用量");
  const usage = [["坐席外呼", 1, 1], ["点击呼叫", 2, 1], ["呼入", 6, 6], ["队列外呼", 1, 1]];
  await tableShows(["类型", "呼叫数", "计费通话数"], usage);
  assert.deepEqual(columns((await workbook("用量"))["按通话类型"], "类型", "呼叫数", "计费通话数"), usage);

  await go(page, "未接来电");
  await tableShows(["客户号码", "未接原因"], INBOUND.slice(3));
  await review("missed-calls");
  await button("标为已处理", row(leftMenu)).click();
  await dialog.getByLabel("备注").fill("拨错号码");
  await button("确定", dialog).click();
  await page.getByText("2 通待处理").waitFor();
  for (const [number, label] of [[leftQueue, "销售咨询"], [voicemail, "售后服务"]]) {
    await button("回呼", row(number)).click();
    await dialog.getByLabel("由谁回呼").selectOption({ label });
    await button("回呼", dialog).click();
    await dialog.waitFor({ state: "hidden" });
  }
  await agents(world).is("1002", "talking");
  await row(leftQueue).getByText("已安排回呼").waitFor();
  await agents(world).act("1002", "hangup");
  await page.locator("[name=state]").selectOption({ label: "全部" });
  await tableShows(["客户号码", "状态"], [[leftMenu, "已处理"], [leftQueue, "已联系"], [voicemail, "回呼未接通"]]);
  await row(leftMenu).getByText("拨错号码").waitFor();
  await page.getByText("1 通待处理").waitFor();
  await picture(page, "shift-followed-up");
};
