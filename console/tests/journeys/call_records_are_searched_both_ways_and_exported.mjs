// Call records are filtered by the address, paged to the third page and back, and taken home as a file
// that holds what the API gives.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const CALLS = 120;

export default async ({ account, application, api, go, open, signIn, until, reveal, picture }) => {
  // 13 is a number that does not exist: such calls are over at once.
  const numbers = Array.from({ length: CALLS }, (_, n) => `138${String(n).padStart(6, "0")}13`);
  const batch = { appid: application, to: numbers.join(","), contents: [{ type: "digits", content: "1" }] };
  const answer = await api(`/Accounts/${account}/BatchVoiceNotices`, { method: "POST", body: batch });
  assert.equal(answer.statusCode, "0", answer.statusmsg);
  const records = async () => {
    const found = [];
    for (let cursor = ""; cursor !== undefined; ) {
      const page = await api(`/api/v1/cdrs?limit=500&callType=batch${cursor && `&cursor=${encodeURIComponent(cursor)}`}`);
      found.push(...page.cdrs);
      cursor = page.nextCursor;
    }
    return found;
  };
  const all = await until("every call has its record", async () => {
    const found = await records();
    return found.length === CALLS && found;
  });
  const shown = all.map((record) => record.cdrs[0].to);

  const page = await open();
  await signIn(page);
  await go(page, "话单");
  await page.getByRole("button", { name: "更多筛选" }).click();
  await page.getByRole("combobox", { name: "类型", exact: true }).selectOption({ label: "批量通知" });
  await page.waitForURL(/callType=batch/);
  const called = () => page.locator("td[data-title=客户号码]").allInnerTexts();
  const turned = (number, name) => until(`page ${number}`, async () => {
    if (name) await page.getByRole("button", { name }).click().catch(() => {});
    name = undefined;
    return JSON.stringify(await called()) === JSON.stringify(shown.slice(50 * (number - 1), 50 * number));
  });
  await turned(1);
  await page.locator("summary", { hasText: /^列$/ }).click();
  await page.getByRole("checkbox", { name: "通话 ID" }).check();
  await page.keyboard.press("Escape");
  const ids = await page.locator('td[data-title="通话 ID"] code').allInnerTexts();
  assert.equal(new Set(ids).size, 50, "shortened IDs differ");
  await picture(page, "call-records");
  await turned(2, "下一页");
  await turned(3, "下一页");
  const third = page.url();
  await turned(2, "上一页");
  await page.goBack();
  await turned(3);
  await turned(2, "上一页");
  await turned(1, "上一页");

  // The address is the search: somebody else sees the same page by it.
  await page.goto(third);
  await turned(3);

  // A search is kept under a name.
  await page.getByRole("button", { name: "保存查询" }).click();
  await page.getByRole("dialog").getByLabel("名称").fill("批量");
  await page.getByRole("dialog").getByRole("button", { name: "保存" }).click();
  await page.getByRole("button", { name: "清除" }).click();
  await page.getByRole("link", { name: "批量", exact: true }).click();
  await turned(1);
  await page.getByRole("combobox", { name: "原因" }).selectOption({ label: "接续失败" });
  await page.waitForURL(/cause=failed/);
  await turned(1);

  await page.getByRole("button", { name: "导出" }).click();
  await page.getByRole("dialog").getByLabel("格式").selectOption("jsonl");
  await page.getByRole("dialog").getByRole("button", { name: "导出" }).click();
  const coming = page.waitForEvent("download");
  await page.getByRole("dialog").getByRole("link", { name: "下载" }).click();
  const lines = readFileSync(await (await coming).path(), "utf8").trim().split("\n");
  assert.deepEqual(lines.map((line) => JSON.parse(line)), all);

  // The same conditions, each night by itself.
  await page.goto("/calls?callType=batch");
  await page.getByRole("button", { name: "导出" }).click();
  await page.getByRole("dialog").getByLabel("导出方式").selectOption("again");
  await page.getByRole("dialog").getByLabel("格式").selectOption("push");
  await page.getByRole("dialog").getByLabel("完成后通知应用").selectOption(application);
  await picture(page, "export-again");
  await page.getByRole("dialog").getByRole("button", { name: "导出" }).click();
  await page.getByText("类型 批量通知").waitFor();
  await page.getByRole("cell", { name: /^推送/ }).waitFor();
  await picture(page, "exports-scheduled");
  await page.getByRole("button", { name: "删除" }).click();
  await page.getByRole("dialog", { name: "删除" }).getByRole("button", { name: "删除" }).click();
  await page.getByText("没有定期导出").waitFor();

  // The customer's own system gets the day once more.
  await page.getByRole("button", { name: "重新推送话单" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "推送", exact: true }).click();
  const pushed = page.getByRole("row").filter({ hasText: "推送" });
  await pushed.getByText("完成").waitFor();
  await pushed.getByText(`${CALLS}`, { exact: true }).waitFor();
  await picture(page, "exports");

  // A call is found by its user data, its last digits and its outcome. 10 is busy and 01 answers.
  for (const [to, userdata] of [["13900107710", "order-42"], ["13900107701", "order-43"]]) {
    await api(`/Accounts/${account}/VoiceNotices`, { method: "POST", body: { ...batch, to, userdata, times: 1 } });
  }
  await until("both calls end", async () => (await api("/api/v1/cdrs?callType=notice")).cdrs.length === 2);
  const lists = (...wanted) => until(`the list is ${wanted}`, async () => `${await called()}` === `${wanted}`);
  for (const [text, number] of [["order-42", "13900107710"], ["7701", "13900107701"]]) {
    await page.getByRole("searchbox").fill(text);
    await page.keyboard.press("Enter");
    await lists(number);
  }
  await page.getByRole("button", { name: "清除" }).click();
  await page.getByRole("combobox", { name: "结果", exact: true }).selectOption({ label: "占线" });
  await lists("13900107710");
  await page.getByLabel("时间范围").selectOption({ label: "最近 7 天" });
  await page.waitForURL(/period=7d/);
  await lists("13900107710");
  await picture(page, "call-records-filtered");

  await page.getByRole("button", { name: "导出" }).click();
  await page.getByRole("dialog").getByLabel("格式").selectOption("csv");
  await picture(page, "export");
  await page.getByRole("dialog").getByRole("button", { name: "导出" }).click();
  const localised = page.waitForEvent("download");
  await page.getByRole("dialog").getByRole("link", { name: "下载" }).click();
  const [, first, last] = (await localised).suggestedFilename().match(/^话单_([\d-]{10})_([\d-]{10})\.csv$/);
  assert.equal(Date.parse(last) - Date.parse(first), 6 * 86_400_000);
  const table = readFileSync(await (await localised).path(), "utf8").trim().split("\r\n");
  assert.equal(table.length, 2);
  assert.match(table[0], /^开始时间,类型,主叫号码,被叫,结果,/);
  assert.match(table[1], /,语音通知,\d+,13900107710,占线,0,,order-42,/);

  // Usage counts the one answered call as a whole minute.
  await page.goto("/usage");
  await page.getByRole("row", { name: new RegExp(`^批量通知 ${CALLS} 0 0:00 0$`) }).waitFor();
  await page.getByRole("row", { name: /^语音通知 2 1 0:\d\d 1$/ }).waitFor();
  await picture(page, "usage");
  await page.getByLabel("月份").selectOption({ index: 2 });
  await page.getByText("该月没有通话").waitFor();

  // 20 loses 5 % of its packets at random, so a short call may or may not be poor.
  const { callid } = await api(`/Accounts/${account}/VoiceNotices`, { method: "POST", body: { ...batch, to: "13900107720" } });
  const lossy = await until("the call ends", () => api(`/api/v1/cdrs/${callid}`).catch(() => false));
  const { mos } = lossy.cdrs[0];
  const isPoor = Number(mos) < 4;
  await page.goto("/calls");
  await page.getByRole("button", { name: "更多筛选" }).click();
  await page.getByRole("combobox", { name: "音质" }).selectOption({ label: "较差" });
  await page.waitForURL(/quality=poor/);
  await lists(...(isPoor ? ["13900107720"] : []));
  await page.goto(`/conversations/${lossy.conversationSid}`);
  await reveal(page.getByRole("cell", { name: `${isPoor ? "较差" : "良好"} ${mos}` }));
  await picture(page, "call-quality");
};
