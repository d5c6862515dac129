// A campaign is written as a form, gets its list of numbers, is tried without a call, started, watched
// to its end, and read as a chart and as a file. Its unanswered numbers go into a new draft.
// Another like it is cancelled on its way, a third dropped.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { downloadXlsx } from "../xlsx.mjs";

const LIST = "姓名,number,amount\n客户甲,13800100001,12.50\n客户乙,13800100010,3\n客户丙,13800100013,4\n客户丁,no number,5\n";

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
  for (const leave of [() => page.getByRole("link", { name: "批量通知" }).click(), () => page.evaluate(() => history.back())]) {
    await Promise.all([page.waitForEvent("dialog").then((question) => question.dismiss()), leave()]);
    await page.waitForURL(address);
  }
  await picture(page, "campaign-edit");
  await page.getByRole("button", { name: "保存" }).click();
  await page.locator(".settings").getByText("每天：50").waitFor();
};

/** The busy number goes into a draft, whose message can use any column that every row can speak. */
const redial = async (page, picture) => {
  await page.getByRole("button", { name: "重呼未接通" }).click();
  assert.ok(await page.getByLabel("占线（1 个）").isChecked());
  await picture(page, "campaign-redial");
  await page.getByRole("button", { name: "创建重呼任务" }).click();
  await page.getByRole("heading", { name: "春季提醒（重呼）" }).waitFor();
  await page.getByRole("cell", { name: "13800100010" }).waitFor();
  await page.getByText("1 个号码", { exact: true }).waitFor();
  await page.getByRole("button", { name: "编辑" }).click();
  const say = async (content) => {
    await page.getByLabel("内容", { exact: true }).fill(content);
    await page.getByRole("button", { name: "保存" }).click();
  };
  await say("{余额}");
  await page.getByText(/号码表中没有.*余额/).waitFor();
  await say("{姓名}");
  await page.getByText("无法向 13800100010 播报。姓名：").waitFor();
  await picture(page, "campaign-edit-refused");
  await page.getByLabel("类型").selectOption("number");
  await say("{amount}");
  await page.getByRole("row", { name: "数值 {amount}" }).waitFor();
};

export default async ({ go, open, signIn, until, picture }) => {
  const page = await open({ refusals: [409] });
  await signIn(page);
  await go(page, "外呼任务");
  await page.getByRole("link", { name: "新建任务" }).first().click();
  await page.getByLabel("名称").fill("春季提醒");
  await page.getByLabel("应用").selectOption({ index: 1 });
  await page.getByLabel("类型").selectOption({ label: "金额" });
  await page.getByLabel("内容", { exact: true }).fill("{amount}");
  await page.getByLabel("确认键").fill("1");
  await page.getByText("播到最后一项内容时按键才有效").waitFor();
  await picture(page, "campaign-new");
  await page.getByRole("button", { name: "保存" }).click();

  await page.getByRole("heading", { name: "春季提醒" }).waitFor();
  await page.getByText("号码、amount").waitFor();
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
  const shown = ["姓名 → 随结果显示", "手机号码 → 号码", "Amount → 播报内容", "13700138000", "一千二百三十四元五角", "科学计数法"];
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
  const back = (await downloadXlsx(page.getByRole("button", { name: "下载导入失败的行" }))).sheets["导入失败的行"];
  assert.deepEqual(back[0], ["姓名", "number", "amount", "导入失败原因", "原文件行号"]);
  assert.deepEqual(back[1].slice(0, 3), ["客户丁", "no number", "5"]);
  // Corrected, the rows that came back are added to the others.
  await upload(back.map((row) => row.join("\t")).join("\n").replace("no number", "13800100012"), "追加到现有号码表");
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
  const report = await downloadXlsx(page.getByRole("button", { name: "下载 Excel" }));
  assert.match(report.name, /^春季提醒_任务报表_\d{4}-\d\d-\d\d\.xlsx$/);
  assert.deepEqual(report.sheets["汇总"][1].slice(3, 8), [4, 4, 1, 0.25, 1]);

  await page.getByRole("tab", { name: "号码" }).click();
  await page.getByText("13800100010").waitFor();
  const listed = (title, wanted) => until(wanted, async () => `${await page.locator(`td[data-title=${title}]`).allInnerTexts()}` === wanted);
  await page.getByRole("combobox", { name: "结果" }).selectOption({ label: "空号" });
  await listed("号码", "13800100013");
  await listed("姓名", "客户丙");
  const results = (await downloadXlsx(page.getByRole("button", { name: "下载 Excel" }))).sheets["呼叫结果"].map((row) => row.slice(0, 4).join(" "));
  assert.deepEqual(results, ["号码 姓名 amount 呼叫结果", "13800100013 客户丙 4 空号"]);
  await page.getByRole("button", { name: "清除" }).click();
  await page.getByLabel("号码或客户信息").fill("00010");
  await page.keyboard.press("Enter");
  await listed("号码", "13800100010");
  await picture(page, "campaign-numbers");
  await page.getByRole("link", { name: "查看通话" }).click();
  await listed("客户号码", "13800100010");
  await page.goBack();
  await redial(page, picture);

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
};
