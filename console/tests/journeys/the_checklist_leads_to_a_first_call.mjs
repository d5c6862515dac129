// After `yunling init` and `yunling serve`, the operator follows only the checklist. The Rust test
// that runs this journey then checks what the carrier simulator heard.
import assert from "node:assert/strict";

export default async ({ open, signIn, picture }) => {
  const { EMAIL, PASSWORD, TRUNK } = process.env;
  const operator = { email: EMAIL, password: PASSWORD };
  // Try it looks for the demo of `yunling dev`, which is not here.
  const page = await open({ width: 1366, height: 800, refusals: [404] });
  await signIn(page, operator);
  const next = async (done) => {
    await page.getByText(`${done} / 5`).waitFor();
    await picture(page, `setup-${done}`);
    await page.locator("[aria-current=step] :is(button, .button)").click();
  };
  const create = () => page.getByRole("button", { name: "新建" }).click();
  const isComplete = () => page.locator(".form").evaluate((form) => form.checkValidity());

  await next(0);
  await page.getByLabel("名称").fill("北京联通");
  await page.getByLabel("地址", { exact: true }).fill(TRUNK.replace("sip:", ""));
  assert.ok(await page.getByRole("switch", { name: "启用" }).isChecked());
  await picture(page, "setup-trunk");
  await create();

  await page.locator(".checklist").getByText("北京联通").waitFor();
  await next(1);
  await page.getByLabel("名称").fill("第一位客户");
  await create();
  await page.getByRole("link", { name: "继续" }).click();

  await next(2);
  await page.getByLabel("号码", { exact: true }).fill("01080001001");
  const trunk = page.locator('[name="trunks[0]"]');
  await trunk.locator("option", { hasText: "北京联通" }).waitFor({ state: "attached" });
  assert.equal(await trunk.locator(":checked").innerText(), "北京联通", "the only trunk is preselected");
  await trunk.selectOption("");
  assert.equal(await isComplete(), false, "a caller ID needs a trunk");
  await trunk.selectOption("北京联通");
  await picture(page, "setup-caller-id");
  await create();

  await next(3);
  await page.getByLabel("名称").waitFor();
  assert.equal(await isComplete(), false, "an application needs a name");
  await page.getByLabel("名称").fill("通知");
  await create();
  await page.getByRole("link", { name: "继续" }).click();

  await next(4);
  await page.getByLabel("被叫号码").fill("13800100000");
  await page.getByLabel("内容", { exact: true }).fill("902");
  await page.getByLabel("确认键").fill("");
  await page.getByRole("button", { name: "拨打" }).click();
  await page.locator(".summary").getByText("已接听").waitFor();
  await picture(page, "setup-call");
  await page.getByRole("link", { name: "返回初始设置" }).click();
  await page.getByText("设置已完成").waitFor();

  // Progress comes from the server, so another browser sees it too.
  const other = await open({ lang: "en-GB", width: 1366, height: 800 });
  await signIn(other, operator);
  await other.goto("/setup");
  await other.getByText("5 / 5").waitFor();
  await picture(other, "setup-done-en");
};
