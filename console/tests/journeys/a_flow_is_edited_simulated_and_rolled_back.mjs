// The hotline is edited as one draft in three tabs, simulated, saved and rolled back. Then flows are created.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";

export default async ({ api, application, open, signIn, until, axe, picture }) => {
  const hours = [{ days: ["mon"], from: "09:00", to: "18:00" }];
  await api("/api/v1/schedules/mondays", { method: "PUT", body: { name: "mondays", hours } });
  const stored = async (name = "hotline") => (await api(`/api/v1/flows/${name}`)).document;
  const original = await stored();
  const page = await open({ refusals: [400] });
  await signIn(page);
  await page.goto("/flows/hotline");
  const button = (name, within = page) => within.getByRole("button", { name, exact: true });
  const field = (name) => page.locator(`[name="${name}"]`);
  const step = (name) => page.locator(".diagram").getByRole("button", { name });
  const tab = (name) => page.getByRole("tab", { name }).click();
  const confirm = async (name, answer = name) => {
    await button(name).click();
    await button(answer, page.getByRole("dialog")).click();
  };
  const add = async (kind) => {
    await page.locator("summary", { hasText: "添加步骤" }).click();
    await button(kind).click();
  };
  const rename = async (name, label = "步骤名称") => {
    await page.getByLabel(label).fill(name);
    await page.keyboard.press("Enter");
  };
  const marked = (mark, steps) =>
    until(`${steps} are ${mark}`, async () => isDeepStrictEqual((await page.locator(`.node.${mark} .name`).allTextContents()).sort(), steps.toSorted()));

  await step("转销售").click();
  await rename("主菜单");
  await page.getByText("名称重复").waitFor();
  await rename("订单咨询");
  await page.getByText("供开发者使用").click();
  await rename("menu", "步骤标识");
  await page.getByText("标识重复").waitFor();
  await rename("orders", "步骤标识");
  await step("转售后").click();
  await confirm("删除步骤");
  await step("主菜单").click();
  await field("steps.menu.menu.say[0].content").selectOption("prompt3.wav");
  await button("试听").click();
  await page.waitForFunction(() => document.querySelector("audio")?.duration > 0);
  await field("steps.menu.menu.times").fill("99");
  await marked("invalid", ["主菜单"]);
  await page.locator('.field:has([name$=".times"]) .wrong').waitFor();
  assert.ok(await button("预览并保存").isDisabled());
  await page.getByRole("button", { name: /主菜单.*尝试次数/ }).waitFor();
  await axe(page, "flow editor");
  await picture(page, "flow-invalid");
  await field("steps.menu.menu.times").fill("3");

  // An edit in any tab shows in the others. YAML with an error is neither applied nor lost.
  await tab("表单");
  assert.equal(await field("steps.menu.menu.times").inputValue(), "3");
  await field("title").fill("总机");
  await picture(page, "flow-form");
  await tab("YAML");
  const yaml = await field("yaml").inputValue();
  assert.match(yaml, /title: 总机.*times: 3.*title: 订单咨询/s);
  await field("yaml").fill(yaml.replace("times: 3", "times: many"));
  await tab("导航图");
  await page.getByText("YAML 中的修改无法读取").waitFor();
  await picture(page, "flow-unread-yaml");
  await page.reload();
  await button("去更正").click();
  await field("yaml").fill((await field("yaml").inputValue()).replace("times: many", "times: 4"));
  await tab("导航图");
  await step("主菜单").click();
  assert.equal(await field("steps.menu.menu.times").inputValue(), "4");

  // A new step is unfinished, and becomes an error only on an attempt to save.
  await add("按工作时间分流");
  await marked("unfinished", ["按工作时间分流"]);
  assert.equal(await page.locator(".flow :is(.invalid, .wrong)").count(), 0);
  assert.doesNotMatch(await page.locator(".flow-problems").innerText(), /[a-z`]/);
  await picture(page, "flow-unfinished");
  await button("预览并保存").click();
  const gate = { schedule: "mondays", open: "menu", closed: "message" };
  for (const [name, value] of Object.entries(gate)) await field(`steps.hours.hours.${name}`).selectOption(value);
  await marked("invalid", ["按工作时间分流"]);
  await button("设为第一步").click();
  await page.getByText("校验通过").waitFor();

  // The draft survives a reload.
  await page.reload();
  await button("模拟器").click();
  await field("at").fill("2027-03-01T18:30");
  await marked("taken", ["按工作时间分流", "客户留言"]);
  await field("at").fill("2027-03-01T10:00");
  await marked("taken", ["按工作时间分流", "主菜单"]);
  await button("1").click();
  await marked("taken", ["按工作时间分流", "主菜单", "订单咨询"]);
  await picture(page, "flow-simulator");
  await button("排队超时").click();
  await marked("current", ["客户留言"]);
  assert.deepEqual(await stored(), original);

  await tab("表单");
  await confirm("预览并保存", "保存");
  await page.getByText("已保存").first().waitFor();
  const { sales, message, goodbye } = original.steps;
  const menu = { say: [{ type: "voice", content: "prompt3.wav" }], keys: { 1: "orders", 3: "message" }, times: 4, otherwise: "goodbye" };
  const edited = { hours: { title: "按工作时间分流", hours: gate }, menu: { title: "主菜单", menu }, orders: { ...sales, title: "订单咨询" } };
  assert.deepEqual(await stored(), { ...original, title: "总机", start: "hours", steps: { ...edited, message, goodbye } });

  await tab("版本");
  await page.getByRole("button", { name: "版本 1" }).click();
  await marked("start", ["主菜单"]);
  await picture(page, "flow-versions");
  await confirm("回滚");
  await page.getByRole("button", { name: "版本 3" }).waitFor();
  assert.deepEqual(await stored(), original);

  await page.goto("/flows/~new");
  await field("title").fill("夜间热线");
  await page.getByLabel("非工作时间转留言").uncheck();
  await picture(page, "flow-templates");
  await page.getByRole("button", { name: "直接转人工" }).click();
  await marked("unfinished", ["欢迎语", "转客户服务", "坐席忙留言"]);
  await picture(page, "flow-template");
  for (const [name, end, value] of [["欢迎语", "content", "menu.wav"], ["转客户服务", "queue", "sales"], ["坐席忙留言", "content", "message.wav"]]) {
    await step(name).click();
    await page.locator(`select[name$=".${end}"]`).selectOption(value);
  }
  await button("新建").click();
  await page.getByRole("heading", { name: "夜间热线" }).waitFor();

  await page.goto("/flows/~new");
  await field("title").fill("Direct");
  await add("转人工队列");
  await field("steps.queue.queue.queue").selectOption("support");
  await button("新建").click();
  await page.getByRole("heading", { name: "direct" }).waitFor();
  assert.deepEqual(await stored("direct"), { name: "direct", title: "Direct", application, start: "queue", steps: { queue: { title: "转人工队列", queue: { queue: "support" } } } });

  // A voice agent goes before the queue, and a campaign starts in the flow.
  await page.goto("/flows/direct");
  await add("语音机器人（媒体流）");
  await rename("机器人");
  const stream = { url: "wss://bot.example.com/ws", next: ["queue"], otherwise: "queue" };
  await field("steps.stream.stream.url").fill(stream.url);
  await field("steps.stream.stream.otherwise").selectOption("queue");
  await button("添加").last().click();
  await field("steps.stream.stream.next[0]").selectOption("queue");
  await button("设为第一步").click();
  await page.getByText("校验通过").waitFor();
  await picture(page, "flow-stream");
  await button("模拟器").click();
  await marked("current", ["机器人"]);
  await button("请求失败").click();
  await marked("current", ["转人工队列"]);
  await confirm("预览并保存", "保存");
  await page.getByText("已保存").first().waitFor();
  assert.deepEqual((await stored("direct")).steps.stream, { title: "机器人", stream });

  await page.goto("/campaigns/~new");
  await field("name").fill("回访");
  await field("flow").selectOption("direct");
  await picture(page, "campaign-flow");
  await button("保存").click();
  await page.getByText("客户接听后进入语音导航").waitFor();
};
