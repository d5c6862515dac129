// A manager names a schedule, a queue and a skill in Chinese, and never meets an identifier.
import assert from "node:assert/strict";

export default async ({ api, axe, open, signIn, until, picture }) => {
  const page = await open({ refusals: [409] });
  await signIn(page);
  const press = (name, within = page) => within.getByRole("button", { name, exact: true }).first().click();
  const group = (name) => page.getByRole("group", { name, exact: true });
  const section = (name) => page.locator(".form-section", { has: page.getByRole("heading", { name, exact: true }) });
  const dialog = page.getByRole("dialog");
  const isReadable = async (name) => {
    await picture(page, `names-${name}`);
    // An identifier can show until its display name has loaded.
    const unreadable = /-[0-9a-f]{8}|(?<![{\w])[a-z]+_[a-z]+|\{"|可选/;
    const text = () => page.locator("main").innerText();
    await until(name, async () => !unreadable.test(await text())).catch(async () => assert.doesNotMatch(await text(), unreadable, name));
  };
  const create = async (name) => {
    await section("基本信息").getByLabel("名称").fill(name);
    await press("新建");
    await page.getByRole("heading", { name, level: 1 }).waitFor();
    return new URL(page.url()).pathname;
  };
  const save = async (name, changes) => {
    await press("预览并保存");
    for (const change of changes) await dialog.getByRole("row", { name: change }).waitFor();
    await isReadable(name);
    await press("保存", dialog);
    await dialog.waitFor({ state: "hidden" });
  };

  await page.goto("/schedules/~new");
  const schedule = await create("白班");
  await group("每周工作时段").getByLabel("开始时间").fill("8:30");
  await press("添加", group("特殊日期"));
  await group("特殊日期").getByLabel("名称").fill("年会");
  await page.getByLabel("开始日期").fill("2031-01-10");
  await save("schedule", [/每周工作时段.*09:00–18:00.*08:30–18:00/, "特殊日期 — 年会 2031-01-10：全天休息"]);

  await page.goto("/queues/~new");
  await section("排队语音").getByLabel("等待音乐").waitFor();
  await section("溢出处理").getByLabel("最大排队人数").fill("20");
  const queue = await create("理赔");
  await page.getByLabel(/^工作时间/).selectOption("白班");
  await page.getByLabel("非工作时间转到").selectOption("语音导航");
  await section("非工作时间").getByLabel(/^语音导航/).selectOption("客服热线");
  await axe(page, "the queue form");
  await page.getByLabel("名称").fill("车险理赔");
  await save("queue", ["工作时间 全天开放 白班", "非工作时间转到 播放提示后挂断 语音导航：客服热线"]);

  // The renamed queue keeps its identifier, and its old name is free again.
  await page.goto("/queues/~new");
  assert.notEqual(await create("理赔"), queue);
  await page.getByLabel("名称").fill("车险理赔");
  await press("预览并保存");
  await press("保存", dialog);
  await dialog.getByText("该名称已被使用").waitFor();
  await press("返回", dialog);

  // Two queues that send callers to each other are named in the refusal.
  const { document } = await api(`/api/v1${queue}`);
  await api(`/api/v1${queue}`, { method: "PUT", body: { ...document, when_nobody: { queue: page.url().split("/").at(-1) } } });
  await page.getByLabel("无人值班时转到").selectOption("队列");
  await page.locator('[name="when_nobody.queue"]').selectOption("车险理赔");
  await press("预览并保存");
  await dialog.getByText(/“理赔”.*“车险理赔”/).first().waitFor();
  await isReadable("loop");

  await page.goto("/queues");
  await page.getByRole("row", { name: /车险理赔.*白班/ }).waitFor();
  assert.equal(await page.getByRole("row", { name: "车险理赔" }).locator(".badge").count(), 0);
  await isReadable("queues");

  await api("/api/v1/agents/2001", { method: "PUT", body: { number: "2001" } });
  await page.goto("/agents/2001");
  await press("添加", group("所属队列"));
  await group("所属队列").getByLabel("队列").selectOption("车险理赔");
  await press("添加", group("技能"));
  await group("技能").getByLabel("技能").selectOption("新建技能…");
  await group("技能").getByRole("textbox").fill("粤语");
  await section("接听电话").getByLabel("SIP 话机密码").fill("a-long-test-password");
  await axe(page, "the agent form");
  await save("agent", ["车险理赔：梯队 1", "粤语：熟练度 1", "SIP 话机密码 — 已设置"]);
  const [skill] = Object.keys((await api("/api/v1/agents/2001")).document.skills);
  assert.equal((await api(`/api/v1/skills/${skill}`)).document.title, "粤语");

  await page.goto(schedule);
  await press("删除");
  await press("删除", dialog);
  await dialog.getByText("队列“车险理赔”正在使用此项").waitFor();
};
