// An operator looks whether the carrier is there, takes it out of use and back, makes an account for a
// customer, and lends it a number.
import assert from "node:assert/strict";

export default async ({ go, operator, open, signIn, picture }) => {
  const page = await open();
  await signIn(page, operator);
  await go(page, "线路");
  const trunk = page.getByRole("row").filter({ hasText: "carrier-a" });
  await trunk.getByText("正常").waitFor();
  await trunk.getByRole("button", { name: "停止新呼叫" }).click();
  await trunk.getByRole("button", { name: "恢复" }).click();
  await trunk.getByText("正常").waitFor();
  await picture(page, "operator-trunks");

  await go(page, "账号管理");
  await page.getByRole("link", { name: "新建" }).first().click();
  for (const blank of ["", "  "]) {
    await page.getByLabel("名称").fill(blank);
    assert.equal(await page.locator(".form").evaluate((form) => form.checkValidity()), false, "an account needs a name");
  }
  await page.getByLabel("名称").fill("新客户");
  await page.getByRole("button", { name: "新建" }).click();
  // Its token is shown this once.
  assert.match(await page.locator(".one-time-secret dt").innerText(), /账号令牌/);
  await picture(page, "operator-account-made");
  await page.getByRole("link", { name: "继续" }).click();
  await page.getByRole("heading", { name: "新客户" }).waitFor();
  const accountPage = page.url();
  await page.getByRole("button", { name: "进入" }).click();
  await page.locator(".elsewhere").getByText("新客户").waitFor();

  // Inside an account the navigation is at its longest. It fits, with the operator's pages first.
  const nav = page.getByRole("navigation", { name: "主导航" });
  assert.equal(await nav.getByRole("heading").first().innerText(), "平台");
  assert.ok(await nav.evaluate((list) => list.scrollHeight <= list.clientHeight), "the navigation needs no scrolling");

  await go(page, "显示号码");
  await page.getByRole("link", { name: "新建" }).first().click();
  await page.getByRole("tab", { name: "YAML" }).click();
  const file = page.getByLabel("文件");
  const outline = await file.inputValue();
  await file.fill(outline.replace(/- number: *$/m, '- { number: "01080001005", trunks: [carrier-a] }'));
  await page.getByRole("button", { name: "新建" }).click();
  await page.getByRole("heading", { name: "01080001005" }).waitFor();
  await picture(page, "operator-number-lent");

  await go(page, "显示号码");
  await page.getByRole("link", { name: "新建" }).first().click();
  await page.getByLabel("号码", { exact: true }).fill("010-8000 1006");
  await page.getByLabel("线路 1").selectOption("carrier-a");
  await page.getByRole("button", { name: "新建" }).click();
  await page.getByRole("heading", { name: "01080001006" }).waitFor();

  // Deleting the account requires its name, and switches the operator out of it.
  await page.goto(accountPage);
  await page.getByRole("button", { name: "删除账号" }).click();
  const dialog = page.getByRole("dialog");
  const confirm = dialog.getByRole("button", { name: "删除账号" });
  await dialog.getByText("新客户").waitFor();
  await dialog.getByLabel("输入账号名称以确认").fill("新");
  assert.ok(await confirm.isDisabled());
  await dialog.getByLabel("输入账号名称以确认").fill("新客户");
  await confirm.click();
  await page.locator(".elsewhere").waitFor({ state: "detached" });
  await page.locator("a.row").first().waitFor();
  assert.equal(await page.getByRole("row", { name: "新客户" }).count(), 0);
};
