// A campaign is written as a form, gets its list of numbers, is tried without a call, started, watched
// to its end, and read as a chart and as a file. Another like it is cancelled on its way, a third dropped.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const LIST = "number,amount\n13800100001,12.50\n13800100010,3\n13800100013,4\nno number,5\n";

/** One second of a tone as a WAV file: 8 kHz, mono, 16 bits. */
const tone = () => {
  const header = Buffer.from("52494646a43e000057415645666d74201000000001000100401f0000803e00000200100064617461803e0000", "hex");
  const samples = Int16Array.from({ length: 8000 }, (_, n) => 8000 * Math.sin(n / 3));
  return Buffer.concat([header, Buffer.from(samples.buffer)]);
};

/** The message is heard in the browser and in a call, with a sample value. */
const rehearse = async (page, picture) => {
  await page.getByText("试听和测试呼叫").click();
  const seconds = async (amount) => {
    await page.getByLabel("示例值：amount").fill(amount);
    const heard = page.waitForResponse("**/preview.wav");
    await page.getByRole("button", { name: "试听" }).click();
    await heard;
    return (await page.waitForFunction(() => document.querySelector(".rehearsal audio")?.duration)).jsonValue();
  };
  const short = await seconds("1");
  assert.ok(short > 0.3 && (await seconds("12345.67")) > 3 * short, "a longer amount takes longer to say");
  await page.getByLabel("测试号码").fill("13800100021");
  const sent = page.waitForRequest("**/VoiceNotices");
  await page.getByRole("button", { name: "测试呼叫" }).click();
  const { contents, finishkey } = (await sent).postDataJSON();
  assert.deepEqual([contents[0].content, finishkey], ["12345.67", "1"]);
  await page.locator(".story").getByText("振铃").first().waitFor();
  await picture(page, "campaign-rehearsal");
  await page.reload();
};

/** A draft is edited in place, and asks before changes are lost. */
const edit = async (page, picture) => {
  await page.getByRole("button", { name: "编辑" }).click();
  await page.getByLabel("每天").fill("50");
  const address = page.url();
  for (const leave of [() => page.getByRole("link", { name: "话单" }).click(), () => page.evaluate(() => history.back())]) {
    await Promise.all([page.waitForEvent("dialog").then((question) => question.dismiss()), leave()]);
    await page.waitForURL(address);
  }
  await picture(page, "campaign-edit");
  await page.getByRole("button", { name: "保存" }).click();
  await page.locator(".settings").getByText("每天：50").waitFor();
};

export default async ({ open, signIn, until, picture }) => {
  const page = await open({ refusals: [409] });
  await signIn(page);
  await page.getByRole("link", { name: "外呼任务" }).first().click();
  await page.getByRole("link", { name: "新建任务" }).first().click();
  await page.getByLabel("名称").fill("春季提醒");
  await page.getByLabel("应用").selectOption({ index: 1 });
  await page.getByLabel("类型").selectOption({ label: "金额" });
  await page.getByLabel("内容", { exact: true }).fill("{amount}");
  await page.getByLabel("确认键").fill("1");
  await picture(page, "campaign-new");
  await page.getByRole("button", { name: "保存" }).click();

  await page.getByRole("heading", { name: "春季提醒" }).waitFor();
  await page.getByText("number,amount").waitFor();
  await rehearse(page, picture);
  await edit(page, picture);
  const template = page.waitForEvent("download");
  await page.getByRole("button", { name: "下载模板" }).click();
  assert.equal(readFileSync(await (await template).path(), "utf8"), '\ufeff"号码","amount"\r\n');
  const preview = page.getByRole("region", { name: "导入预览" });
  const choose = (text) => {
    const list = { name: "list.csv", mimeType: "text/csv", buffer: Buffer.from(text) };
    return page.getByLabel("号码表", { exact: true }).setInputFiles(list);
  };
  const upload = async (text, way) => {
    if (way) await page.getByLabel("导入方式").selectOption({ label: way });
    await choose(text);
    await preview.waitFor();
    await page.getByRole("button", { name: "上传" }).click();
    await preview.waitFor({ state: "detached" });
  };
  const start = async (count) => {
    await page.getByRole("button", { name: "开始呼叫" }).click();
    await page.getByRole("dialog").getByText(`号码总数：${count}`).waitFor();
    await page.getByRole("dialog").getByRole("button", { name: "开始呼叫" }).click();
  };

  await choose("1".repeat(16 * 1024 * 1024 + 1));
  await page.getByText("文件超过 16 MiB").waitFor();
  await choose('姓名,手机号码,Amount\r\n甲,137-0013-8000,"¥1,234.50"\r\n乙,1.38E+10,8\r\n');
  const shown = ["姓名 → 忽略", "手机号码 → 号码", "Amount → 播报内容", "13700138000", "一千二百三十四元五角", "科学计数法"];
  for (const text of shown) await preview.getByText(text).waitFor();
  await picture(page, "campaign-import");
  // The upload is held back until its progress bar has been seen.
  const bar = page.getByRole("progressbar", { name: "正在导入" });
  const seen = bar.waitFor();
  await page.route("**/numbers", (route) => seen.then(() => route.fallback()), { times: 1 });
  await page.getByRole("button", { name: "上传" }).click();
  await seen;
  await preview.waitFor({ state: "detached" });
  await page.getByText("前 200 个号码").waitFor();

  // Cells copied from a spreadsheet arrive with tabs.
  await page.getByRole("button", { name: "粘贴号码" }).click();
  await page.getByLabel("号码表", { exact: true }).fill("号码\tamount\n13600100001\t7\n");
  await preview.getByText("七元").waitFor();
  await page.getByRole("button", { name: "上传" }).click();
  await page.getByText("2 个号码").waitFor();
  await page.getByRole("button", { name: "选择文件" }).first().click();

  await upload(LIST.replaceAll("138001", "139001"), "替换现有号码表");
  await page.getByText("13900100013").waitFor();
  // A corrected list is tried anew, though it has as many numbers.
  await upload(LIST, "替换现有号码表");
  await page.getByText("13800100013").waitFor();
  await page.getByText("3 个号码").waitFor();
  const rejected = page.waitForEvent("download");
  await page.getByRole("button", { name: "下载导入失败的行" }).click();
  const back = readFileSync(await (await rejected).path(), "utf8");
  assert.match(back, /no number/);
  // Corrected, the rows that came back are added to the others.
  await upload(back.replace("no number", "13800100012"), "追加到现有号码表");
  await page.getByText("4 个号码").waitFor();

  await page.getByText("前 200 个号码").waitFor();
  await picture(page, "campaign-draft");
  await start(4);
  await page.locator(".summary").getByText("已完成").waitFor({ timeout: 60_000 });
  await page.getByText("每小时通话").waitFor();
  const colours = await page.locator(".split li i").evaluateAll((keys) => keys.map((key) => getComputedStyle(key).backgroundColor));
  assert.ok(colours.length > 2);
  assert.equal(new Set(colours).size, colours.length, "each result has its own colour");
  await picture(page, "campaign-report");
  const report = page.waitForEvent("download");
  await page.getByRole("button", { name: "下载 CSV" }).click();
  assert.ok(readFileSync(await (await report).path(), "utf8").includes("\n"));

  await page.getByRole("tab", { name: "号码" }).click();
  await page.getByText("13800100010").waitFor();
  const listed = (title, wanted) => until(wanted, async () => `${await page.locator(`td[data-title=${title}]`).allInnerTexts()}` === wanted);
  await page.getByRole("combobox", { name: "结果" }).selectOption({ label: "空号" });
  await listed("号码", "13800100013");
  await page.getByRole("button", { name: "清除" }).click();
  await page.getByLabel("号码或用户数据").fill("00010");
  await page.keyboard.press("Enter");
  await listed("号码", "13800100010");
  await picture(page, "campaign-numbers");
  await page.getByRole("link", { name: "查看通话" }).click();
  await listed("被叫", "13800100010");
  await page.goBack();

  const another = async () => {
    await page.getByRole("link", { name: "复制任务" }).click();
    await page.getByRole("button", { name: "保存" }).click();
    // A draft says what callees will hear.
    await page.locator("td", { hasText: "{amount}" }).waitFor();
  };
  const summary = page.locator(".summary");
  const stop = async (name) => {
    await page.getByRole("dialog").getByRole("button", { name }).click();
    await summary.getByText("已取消").first().waitFor();
  };

  // The question stays while the counts behind it change. 13 is a number that does not exist: such calls
  // are over at once, and many of them take a minute.
  await another();
  const rows = Array.from({ length: 3000 }, (_, n) => `138${String(n).padStart(6, "0")}13,1`);
  await upload(["number,amount", ...rows].join("\n"));
  await page.getByText("3000 个号码").waitFor();
  await start(3000);
  await page.getByRole("button", { name: "取消任务" }).click();
  const before = await summary.innerText();
  await until("the counts change", async () => (await summary.innerText()) !== before);
  await stop("取消任务");

  await another();
  await page.getByRole("button", { name: "放弃草稿" }).click();
  await stop("放弃草稿");

  // An audio file is replaced only on request.
  await page.goto("/media");
  const dialog = page.getByRole("dialog");
  const save = () => dialog.getByRole("button", { name: "保存" }).click();
  const addTone = async () => {
    await page.getByRole("button", { name: "添加" }).click();
    await dialog.locator("[name=file]").setInputFiles({ name: "tone.wav", mimeType: "audio/wav", buffer: tone() });
    await save();
  };
  await addTone();
  await dialog.waitFor({ state: "hidden" });
  await addTone();
  await dialog.getByText("同名语音文件已存在").waitFor();
  await dialog.getByLabel("替换同名文件").check();
  await save();
  await dialog.waitFor({ state: "hidden" });
};
