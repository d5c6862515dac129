// A text is typed, heard, saved as a file and as a template, and used in a notice and a queue.
// Several audio files are uploaded to the application that the page remembers.
// TEXTS is the file in which the provider notes what it was sent.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const BILL = "{name}您好，尾号8001的账单为{amount}元。";
const lastText = () => readFileSync(process.env.TEXTS, "utf8").trim().split("\n").at(-1);

/** One second of a tone as a WAV file: 8 kHz, mono, 16 bits. */
const tone = () => {
  const header = Buffer.from("52494646a43e000057415645666d74201000000001000100401f0000803e00000200100064617461803e0000", "hex");
  const samples = Int16Array.from({ length: 8000 }, (_, n) => 8000 * Math.sin(n / 3));
  return Buffer.concat([header, Buffer.from(samples.buffer)]);
};

const uploadFiles = async (page, { api, application, picture, axe }) => {
  // The new application sorts first.
  await api("/api/v1/applications/00", { method: "PUT", body: { sid: "00", name: "售后热线" } });
  const picker = page.getByRole("combobox", { name: "应用" });
  await page.goto("/media");
  assert.equal(await picker.inputValue(), application);
  await picker.selectOption({ label: "售后热线" });
  await page.goto("/campaigns/~new");
  await page.waitForFunction(() => document.querySelector("[name=appid]")?.value === "00");
  await page.goto("/media");
  await page.getByRole("button", { name: "上传" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("保存到应用：售后热线").waitFor();
  const file = (name, buffer = tone()) => ({ name, mimeType: "audio/wav", buffer });
  const shows = (name, text) => dialog.getByRole("listitem").filter({ hasText: name }).getByText(text).waitFor();
  const stored = async () => (await api("/api/v1/applications/00/media")).media.map(({ name, version }) => `${name} ${version}`).sort();
  await dialog.getByLabel("选择语音文件").setInputFiles([file("欢迎语.wav"), file("话术.pdf", Buffer.from("%PDF-1.7 ".repeat(20))), file("主菜单 #1（100%）.wav")]);
  await shows("话术", "不支持此文件");
  await shows("主菜单", "已上传");

  // An audio file is replaced only on request.
  await dialog.getByLabel("选择语音文件").setInputFiles(file("欢迎语.wav", tone().fill(0, 100, 200)));
  await shows("欢迎语", "同名语音文件已存在");
  assert.deepEqual(await stored(), ["主菜单 #1（100%）.wav 1", "欢迎语.wav 1"]);
  await picture(page, "audio-upload");
  await axe(page, "the upload dialog");
  await dialog.getByRole("button", { name: "替换" }).click();
  await shows("欢迎语", "已上传");
  assert.equal((await stored())[1], "欢迎语.wav 2");
  await dialog.getByRole("button", { name: "完成" }).click();
  await page.getByRole("cell", { name: "欢迎语.wav" }).waitFor();
};

export default async ({ api, application, axe, go, open, signIn, until, picture }) => {
  const page = await open({ refusals: [400, 409, 422] });
  await signIn(page);
  const field = (name) => page.locator(`[name="${name}"]`);
  const press = (name, within = page) => within.getByRole("button", { name, exact: true }).first().click();
  const submit = () => page.locator(".form button[type=submit]").click();
  const hears = async (text) => {
    await page.locator(".speak button").click();
    await page.waitForFunction(() => document.querySelector(".speak audio")?.duration > 0.5);
    assert.equal(lastText(), text);
  };

  await page.goto("/media");
  await page.getByRole("link", { name: "读音纠正" }).click();
  await page.getByRole("link", { name: "新建" }).first().click();
  await field("text").fill("单先生");
  await field("say_as").fill("善先生");
  await submit();
  await page.getByRole("heading", { name: "单先生" }).waitFor();

  await go(page, "语音文件");
  await press("语音合成");
  await field("text").fill("欢迎致电，营业时间为9:00-18:00。");
  await hears("欢迎致电，营业时间为九点整到十八点整。");
  await field("name").fill("hours.wav");
  await submit();
  await page.getByRole("cell", { name: "hours.wav" }).waitFor();
  assert.equal((await api(`/api/v1/applications/${application}/media/hours.wav`)).lengthMs, 800);
  await picture(page, "speech-library");

  await press("语音合成");
  await field("text").fill(BILL);
  await page.getByLabel("示例值：name").fill("单先生");
  await page.locator(".speak button").click();
  await page.getByRole("dialog").getByText(/变量 ?amount/).waitFor();
  await page.getByLabel("示例值：amount").fill("128.50");
  await hears("善先生您好，尾号八零零一的账单为一百二十八元五角。");
  await page.getByText("实际播报：善先生您好，尾号八零零一的账单为一百二十八元五角。").waitFor();
  await field("kind").selectOption("template");
  await field("name").fill("bill");
  await picture(page, "speech-dialog");
  await submit();
  await page.getByRole("heading", { name: "bill" }).waitFor();
  assert.equal((await api("/api/v1/message-templates/bill")).document.text, BILL);
  await page.locator(".spoken").waitFor();
  await picture(page, "speech-template");

  await page.goto("/try");
  await page.getByLabel("被叫号码").fill("13800100001");
  await field("contents[0].type").selectOption("text");
  await page.getByLabel("从模板复制…", { exact: true }).selectOption("bill");
  await until("the template is copied", async () => (await field("contents[0].content").inputValue()) === BILL);
  const variables = page.getByRole("group", { name: "变量" });
  for (const [n, [name, value]] of [["name", "张三"], ["amount", "2"]].entries()) {
    await press("添加", variables);
    await variables.locator("input").nth(2 * n).fill(name);
    await page.keyboard.press("Tab");
    await field(`variables.${name}`).fill(value);
  }
  await submit();
  await until("the call is answered", async () => (await api("/api/v1/calls")).calls[0]?.inputKey === "1");
  assert.equal(lastText(), "张三您好，尾号八零零一的账单为两元。");
  await picture(page, "speech-notice");

  await page.goto("/queues/~new?tab=form");
  await field("title").fill("spoken");
  await field("application").selectOption(application);
  await press("添加", page.locator("[data-field=welcome]"));
  assert.equal(await field("welcome[0].fallback").count(), 0);
  await field("welcome[0].type").selectOption("text");
  await field("welcome[0].content").fill("请稍候");
  await field("welcome[0].fallback").selectOption("hours.wav");
  await hears("请稍候");
  await picture(page, "speech-queue");
  await submit();
  await page.getByRole("heading", { name: "spoken" }).waitFor();
  const { welcome } = (await api("/api/v1/queues/spoken")).document;
  assert.deepEqual(welcome, [{ type: "text", content: "请稍候", fallback: "hours.wav" }]);

  await uploadFiles(page, { api, application, picture, axe });
};
