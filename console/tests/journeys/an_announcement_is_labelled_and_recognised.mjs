// The operator labels the demo's unlabelled announcement, and the next call's record has its class.
import assert from "node:assert/strict";

export default async ({ api, account, application, operator, open, signIn, go, until, axe, picture }) => {
  const body = { appid: application, to: "13800140038", contents: [{ type: "digits", content: "1" }] };
  const call = () => api(`/Accounts/${account}/VoiceNotices`, { method: "POST", body });
  await call();

  const page = await open();
  await signIn(page, operator);
  await go(page, "运营商提示音");
  await page.getByRole("cell", { name: "空号" }).waitFor();
  const label = page.getByRole("button", { name: "标注", exact: true });
  await label.waitFor();
  const response = page.waitForResponse("**/audio.wav");
  await page.getByRole("row").filter({ has: label }).getByRole("button", { name: "试听" }).click();
  const samples = new Int16Array(Uint8Array.from(await (await response).body()).buffer, 44);
  assert(samples.filter((sample) => Math.abs(sample) > 300).length > 8000, "the clip has a second of sound");
  await until("the clip plays", () => page.locator("td audio").evaluate((audio) => audio.currentTime > 0));
  await picture(page, "announcements");

  await label.click();
  await axe(page, "the labels");
  await page.getByRole("dialog").getByRole("button", { name: "语音信箱" }).click();
  await page.getByText("没有待标注的录音").waitFor();
  await call();

  const customer = await open();
  await signIn(customer);
  await until("the class is recorded", async () => JSON.stringify(await api("/api/v1/cdrs?announcement=voicemail")).includes(body.to));
  await customer.goto("/calls");
  const recognised = customer.getByRole("row").filter({ hasText: "语音信箱" });
  await recognised.first().waitFor();
  assert.equal(await recognised.count(), 1, "the first call has no class");
};
