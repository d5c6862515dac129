// A notice is sent from "try it"; its story grows while it happens, up to the callback.
import assert from "node:assert/strict";

export default async ({ open, signIn, picture }) => {
  const page = await open();
  await signIn(page);
  await page.getByRole("link", { name: "试一试" }).click();
  await page.getByLabel("被叫号码").fill("13800100001");
  await page.getByRole("button", { name: "拨打" }).click();

  const story = page.locator(".story");
  // While the telephone rings its end is not known yet.
  await story.getByText("振铃").first().waitFor();
  assert.equal(await story.getByText("完成").count(), 0, "it is told as it happens");
  // So is what is said to the network.
  await page.getByRole("tab", { name: "信令" }).click();
  await page.locator(".ladder").getByRole("button", { name: "200 OK" }).first().waitFor();
  await page.getByRole("tab", { name: "时间线" }).click();
  await story.getByText("按键 1").first().waitFor();
  await story.getByText("完成：已接听").waitFor();
  await story.getByText("已送达").first().waitFor();
  await page.locator(".summary").getByText("已接听").waitFor();
  await picture(page, "try-it");

  // What was said to the network can be read, though all went well.
  await page.getByRole("tab", { name: "信令" }).click();
  await page.locator(".ladder").getByRole("button", { name: "INVITE" }).first().waitFor();
  await page.getByRole("tab", { name: "时间线" }).click();

  await page.getByText("等效的 curl 命令").click();
  assert.match(await page.locator(".curl pre").innerText(), /VoiceNotices'.*13800100001/s);

  // A busy telephone, a captcha, a click-to-call with its recording.
  await page.getByLabel("被叫号码").fill("13800100010");
  await page.getByRole("button", { name: "拨打" }).click();
  await page.locator(".summary").getByText("未接通").waitFor();

  await page.getByRole("tab", { name: "语音验证码" }).click();
  await page.getByLabel("被叫号码").fill("13800100000");
  await page.getByRole("button", { name: "拨打" }).click();
  await page.locator(".summary").getByText("语音验证码").waitFor();

  await page.getByRole("tab", { name: "点击呼叫" }).click();
  await page.getByLabel("主叫号码").fill("13800100050");
  await page.getByLabel("被叫号码").fill("13800100016");
  await page.getByRole("button", { name: "拨打" }).click();
  await page.locator(".summary").getByText("点击呼叫").waitFor();
  await page.locator(".story").getByText("2 方通话").first().waitFor();
};
