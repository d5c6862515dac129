// The hotline is edited in the diagram, simulated as a draft, saved and rolled back. Then a flow is created.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";

export default async ({ api, application, open, signIn, until, picture }) => {
  const hours = [{ days: ["mon"], from: "09:00", to: "18:00" }];
  await api("/api/v1/schedules/mondays", { method: "PUT", body: { name: "mondays", hours } });
  const stored = async (name = "hotline") => (await api(`/api/v1/flows/${name}`)).document;
  const original = await stored();
  const page = await open();
  await signIn(page);
  await page.goto("/flows/hotline");
  const button = (name, within = page) => within.getByRole("button", { name, exact: true });
  const field = (name) => page.locator(`[name="${name}"]`);
  const confirm = async (name, answer = name) => {
    await button(name).click();
    await button(answer, page.getByRole("dialog")).click();
  };
  const add = async (kind) => {
    await page.locator("summary", { hasText: "添加步骤" }).click();
    await button(kind).click();
  };
  const rename = async (name) => {
    await page.getByLabel("步骤名称").fill(name);
    await page.keyboard.press("Enter");
  };
  const marked = (mark, steps) =>
    until(`${steps} are ${mark}`, async () => isDeepStrictEqual((await page.locator(`.node.${mark} .name`).allTextContents()).sort(), steps));

  await button("sales").click();
  await rename("menu");
  await page.getByText("名称重复").waitFor();
  await rename("orders");
  await button("support").click();
  await confirm("删除步骤");
  await button("menu").click();
  await field("steps.menu.menu.say[0].content").selectOption("prompt3.wav");
  await button("试听").click();
  await page.waitForFunction(() => document.querySelector("audio")?.duration > 0);
  await field("steps.menu.menu.times").fill("99");
  await marked("invalid", ["menu"]);
  await page.locator('.field:has([name$=".times"]) .wrong').waitFor();
  assert.ok(await button("预览并保存").isDisabled());
  await picture(page, "flow-invalid");
  await field("steps.menu.menu.times").fill("3");

  await add("按工作时间分流");
  const gate = { schedule: "mondays", open: "menu", closed: "message" };
  for (const [name, value] of Object.entries(gate)) await field(`steps.hours.hours.${name}`).selectOption(value);
  await marked("invalid", ["hours"]);
  await button("设为第一步").click();
  await page.getByText("校验通过").waitFor();

  // The draft survives a reload.
  await page.reload();
  await button("模拟器").click();
  await field("at").fill("2027-03-01T18:30");
  await marked("taken", ["hours", "message"]);
  await field("at").fill("2027-03-01T10:00");
  await marked("taken", ["hours", "menu"]);
  await button("1").click();
  await marked("taken", ["hours", "menu", "orders"]);
  await picture(page, "flow-simulator");
  await button("排队超时").click();
  await marked("current", ["message"]);
  assert.deepEqual(await stored(), original);

  await confirm("预览并保存", "保存");
  await page.getByText("已保存").first().waitFor();
  const { sales: orders, message, goodbye } = original.steps;
  const menu = { say: [{ type: "voice", content: "prompt3.wav" }], keys: { 1: "orders", 3: "message" }, times: 3, otherwise: "goodbye" };
  assert.deepEqual(await stored(), { ...original, start: "hours", steps: { hours: { hours: gate }, menu: { menu }, orders, message, goodbye } });

  await page.getByRole("tab", { name: "版本" }).click();
  await page.getByRole("button", { name: "版本 1" }).click();
  await marked("start", ["menu"]);
  await picture(page, "flow-versions");
  await confirm("回滚");
  await page.getByRole("button", { name: "版本 3" }).waitFor();
  assert.deepEqual(await stored(), original);

  await page.goto("/flows/~new");
  await field("name").fill("direct");
  await add("转人工队列");
  await field("steps.queue.queue.queue").selectOption("support");
  await button("新建").click();
  await page.getByRole("heading", { name: "direct" }).waitFor();
  assert.deepEqual(await stored("direct"), { name: "direct", application, start: "queue", steps: { queue: { queue: { queue: "support" } } } });

  // A voice agent goes before the queue, and a campaign starts in the flow.
  await page.goto("/flows/direct");
  await add("语音机器人（媒体流）");
  const stream = { url: "wss://bot.example.com/ws", next: ["queue"], otherwise: "queue" };
  await field("steps.stream.stream.url").fill(stream.url);
  await field("steps.stream.stream.otherwise").selectOption("queue");
  await button("添加").last().click();
  await field("steps.stream.stream.next[0]").selectOption("queue");
  await button("设为第一步").click();
  await page.getByText("校验通过").waitFor();
  await picture(page, "flow-stream");
  await button("模拟器").click();
  await marked("current", ["stream"]);
  await button("请求失败").click();
  await marked("current", ["queue"]);
  await confirm("预览并保存", "保存");
  await page.getByText("已保存").first().waitFor();
  assert.deepEqual((await stored("direct")).steps.stream, { stream });

  await page.goto("/campaigns/~new");
  await field("name").fill("回访");
  await field("flow").selectOption("direct");
  await picture(page, "campaign-flow");
  await button("保存").click();
  await page.getByText("客户接听后进入流程").waitFor();
};
