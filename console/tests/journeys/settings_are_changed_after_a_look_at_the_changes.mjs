// An agent is made as a form, changed, and shown the change before it is made; its file says the same.
import assert from "node:assert/strict";

export default async ({ go, application, open, signIn, until, picture }) => {
  const page = await open();
  await signIn(page);
  await go(page, "坐席");
  await page.getByRole("link", { name: "新建" }).first().click();
  await page.getByLabel("坐席工号").fill("2001");
  await page.getByLabel("姓名").fill("李雷");
  await page.getByRole("button", { name: "新建" }).click();

  await page.getByRole("heading", { name: "李雷" }).waitFor();
  await page.getByLabel("姓名").fill("李蕾");
  await page.getByRole("button", { name: "预览并保存" }).click();
  const changes = page.getByRole("dialog", { name: "确认更改" });
  await changes.getByText("李雷").waitFor();
  await changes.getByText("李蕾").waitFor();
  await picture(page, "settings-changes");
  await changes.getByRole("button", { name: "保存" }).click();
  await page.getByRole("heading", { name: "李蕾" }).waitFor();

  await page.getByRole("tab", { name: "YAML" }).click();
  const file = page.getByLabel("文件");
  await file.waitFor();
  const text = await file.inputValue();
  assert.match(text, /李蕾/);
  await picture(page, "settings-yaml");
  await file.fill(text.replace("李蕾", "韩梅梅"));
  await page.getByRole("button", { name: "预览并保存" }).click();
  await changes.locator("del", { hasText: "李蕾" }).waitFor();
  await changes.locator("ins", { hasText: "韩梅梅" }).waitFor();
  await picture(page, "settings-file-changes");
  await changes.getByRole("button", { name: "保存" }).click();
  await page.getByRole("heading", { name: "韩梅梅" }).waitFor();

  await page.getByRole("button", { name: "删除" }).click();
  await page.getByRole("dialog", { name: "删除" }).getByRole("button", { name: "删除" }).click();
  const numbers = page.getByRole("link", { name: /^\d+$/ });
  await numbers.first().waitFor();
  assert.deepEqual(await numbers.allInnerTexts(), ["1001", "1002", "1003"]);

  // A file makes one too: that of the first, under another number.
  await page.getByRole("link", { name: "新建" }).first().click();
  await page.getByRole("tab", { name: "YAML" }).click();
  await picture(page, "settings-new-file");
  await file.fill(text.replace("2001", "2002"));
  await page.getByRole("button", { name: "新建" }).click();
  await page.getByRole("heading", { name: "李蕾" }).waitFor();
  assert.match(page.url(), /\/agents\/2002$/);

  // Rotating the signing secret needs a confirmation and updates the fingerprint.
  await page.goto(`/applications/${application}`);
  const rotate = page.getByRole("button", { name: "轮换密钥" });
  await rotate.waitFor();
  const fingerprints = async () => (await page.locator(".panel .soft > code").allInnerTexts()).join();
  const before = await fingerprints();
  await rotate.click();
  await page.getByRole("dialog").getByRole("button", { name: "轮换密钥" }).click();
  await page.locator(".code", { hasText: "whsec_" }).waitFor();
  await until("the fingerprint changes", async () => (await fingerprints()) !== before);
};
