// Rows of lists and maps are added, removed and renamed. The API must then hold what the form showed.
import assert from "node:assert/strict";

const values = (inputs) => inputs.evaluateAll((all) => all.map((input) => input.value));
const add = (group) => group.getByRole("button", { name: "添加" }).first().click();
const removeFirst = (group) => group.getByRole("button", { name: "移除" }).first().click();

export default async ({ api, open, signIn, picture }) => {
  const page = await open();
  await signIn(page);
  const group = (name) => page.getByRole("group", { name, exact: true });
  const field = (name) => page.locator(`[name="${name}"]`);
  const submit = async () => {
    const sent = page.waitForResponse((answer) => answer.request().method() !== "GET");
    await page.locator(".form button[type=submit]").click();
    const answer = await sent;
    assert.ok(answer.ok(), await answer.text());
    return answer.json();
  };

  await page.getByRole("link", { name: "外呼任务" }).first().click();
  await page.getByRole("link", { name: "新建任务" }).first().click();
  await field("name").fill("rows");
  await field("appid").selectOption({ index: 1 });
  await add(group("播报内容"));
  const rows = [["digits", "111", "09:00", "12:00"], ["money", "222", "18:00", "20:00"]];
  for (const [n, [type, content, from, to]] of rows.entries()) {
    await field(`contents[${n}].type`).selectOption(type);
    await field(`contents[${n}].content`).fill(content);
    await add(group("呼叫时段"));
    await field(`windows[${n}].from`).fill(from);
    await field(`windows[${n}].to`).fill(to);
    await group("星期").nth(n).getByRole("checkbox").nth(n).check();
  }
  await removeFirst(group("播报内容"));
  await removeFirst(group("呼叫时段"));
  const names = ["contents[0].type", "contents[0].content", "windows[0].from", "windows[0].to"];
  assert.deepEqual(await Promise.all(names.map((name) => field(name).inputValue())), rows[1]);
  const ticks = await group("星期").getByRole("checkbox").evaluateAll((all) => all.map((box) => box.checked));
  assert.deepEqual(ticks.slice(0, 2), [false, true]);
  const { definition } = await submit();
  assert.deepEqual(definition.contents.map(({ type, content }) => [type, content]), [["money", "222"]]);
  assert.deepEqual(definition.windows, [{ days: ["tue"], from: "18:00", to: "20:00" }]);

  await page.goto("/agents");
  await page.getByRole("link", { name: "新建" }).first().click();
  await field("number").fill("2001");
  const skills = group("技能").locator("input");
  for (const [n, [name, level]] of [["support", "1"], ["sales", "3"], ["sales", "7"]].entries()) {
    await add(group("技能"));
    assert.deepEqual((await values(skills)).slice(2 * n), ["", ""]);
    await skills.nth(2 * n).fill(name);
    await skills.nth(2 * n + 1).fill(level);
  }
  await page.getByText("名称重复").first().waitFor();
  assert.equal(await page.locator(".form").evaluate((form) => form.checkValidity()), false);
  await picture(page, "form-duplicate-row");
  await skills.nth(4).fill("billing");
  await page.keyboard.press("Tab");
  await page.keyboard.type("7");
  await skills.nth(3).fill("");
  await removeFirst(group("技能"));
  assert.deepEqual(await values(skills), ["sales", "", "billing", "7"]);
  await skills.nth(1).fill("3");
  await submit();
  assert.deepEqual((await api("/api/v1/agents/2001")).document.skills, { billing: 7, sales: 3 });

  await page.goto("/flows/~new?tab=form");
  await field("name").fill("rows");
  const steps = group("步骤").locator("> ul > li > .bare input");
  for (const [n, [name, kind]] of [["menu", "menu"], ["bye", "hang_up"]].entries()) {
    await add(group("步骤"));
    await steps.nth(n).fill(name);
    await steps.nth(n).blur();
    await page.locator("select[aria-label=类型]").nth(n).selectOption(kind);
  }
  await add(group("播放").first());
  await field("steps.menu.menu.say[0].type").selectOption("digits");
  await field("steps.menu.menu.say[0].content").fill("1");
  await field("steps.menu.menu.otherwise").selectOption("bye");
  await add(group("按键"));
  await group("按键").locator("select").selectOption("bye");
  await group("按键").locator("input").fill("1");
  await page.keyboard.press("Tab");
  await steps.first().fill("q");
  await steps.first().blur();
  await field("start").selectOption("q");
  assert.deepEqual(await values(steps), ["q", "bye"]);
  await picture(page, "form-flow");
  await submit();
  assert.deepEqual((await api("/api/v1/flows/rows")).document.steps, {
    q: { menu: { say: [{ type: "digits", content: "1" }], keys: { 1: "bye" }, otherwise: "bye" } },
    bye: { hang_up: {} },
  });
};
