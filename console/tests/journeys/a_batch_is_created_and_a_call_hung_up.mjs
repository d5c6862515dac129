// A batch is created from a workbook and pasted numbers. Its calls are hung up from the list and from their details.
// Its results and the do-not-call list are downloaded.
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { downloadXlsx } from "../xlsx.mjs";

const WORKBOOK = fileURLToPath(new URL("../../../platform/app/fixtures/list-workbook.xlsx", import.meta.url));

export default async ({ account, application, api, go, open, signIn, until, picture }) => {
  const page = await open({ lang: "en-GB", width: 1366, height: 800 });
  await signIn(page);
  await go(page, "Batches");
  await page.getByRole("link", { name: "New batch" }).first().click();
  await page.locator("[name=appid]").selectOption(application);
  await page.locator('[name="contents[0].type"]').selectOption("digits");
  // Long enough that no call ends by itself.
  await page.getByLabel("Content").fill("1234567890".repeat(10));
  await page.getByLabel("Play count").fill("3");

  const preview = page.getByRole("region", { name: "Import preview" });
  await page.getByLabel("Contact list").setInputFiles(WORKBOOK);
  await preview.locator("td.num").first().waitFor();
  await picture(page, "batch-new-en");
  await page.getByLabel("Contact list").setInputFiles(WORKBOOK.replace("list-workbook", "list-filtered"));
  await preview.getByRole("note").getByText("hidden or filtered rows are skipped").waitFor();
  await preview.getByRole("cell", { name: "the row is hidden or filtered out" }).waitFor();
  await page.getByRole("button", { name: "Paste numbers" }).click();
  await preview.waitFor({ state: "detached" });
  await page.getByLabel("Contact list").fill("138 0010 0000，13900100000, 13800100000\n12");
  await preview.getByText("13900100000").waitFor();
  assert.deepEqual(await preview.locator("dd").allInnerTexts(), ["2", "1", "1"]);
  await page.getByRole("button", { name: "Start batch" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("Numbers in the list: 2").waitFor();
  await dialog.getByRole("button", { name: "Start batch" }).click();
  await page.getByRole("heading", { name: "Batch", exact: true }).waitFor();
  const batch = page.url();

  const live = async () => (await api("/api/v1/live-conversations")).conversations;
  const talk = { action: "click2call", caller: "13800100050", callee: "13800100051" };
  await api(`/v1/Accounts/${account}/Applications/${application}/ctc/Conversations`, { method: "POST", body: talk });
  await until("four lines are in use", async () => (await api("/api/v1/overview")).live.calls === 4);
  await go(page, "Overview");
  assert.equal(await page.locator(".figures a", { hasText: "Live calls" }).locator("strong").innerText(), "3");

  await go(page, "Live calls");
  const row = (number) => page.getByRole("row").filter({ hasText: number });
  const confirm = async (number) => {
    const { conversationId } = (await live()).find((one) => one.to.endsWith(number));
    await dialog.getByText(number).waitFor();
    await picture(page, `hang-up-${number}`);
    await dialog.getByRole("button", { name: "Hang up" }).click();
    await until(`${number} has ended`, async () => (await live()).every((one) => one.conversationId !== conversationId));
    // Once more is no error.
    await api(`/api/v1/conversations/${conversationId}/hang-up`, { method: "POST" });
  };
  await row("13800100000").getByRole("button", { name: "Hang up" }).click();
  await confirm("13800100000");
  assert.equal((await live()).length, 2, "the other calls go on");
  await row("13800100000").waitFor({ state: "detached" });

  await row("13800100051").getByRole("link").click();
  const button = page.locator(".summary").getByRole("button", { name: "Hang up" });
  await button.click();
  await confirm("13800100051");
  await button.waitFor({ state: "detached" });
  assert.equal((await api("/api/v1/audit?action=conversation.hang_up")).entries.length, 2);

  await until("the call has its record", async () => (await api("/api/v1/cdrs?number=13800100000")).cdrs.length > 0);
  await page.goto(batch);
  await page.getByRole("button", { name: "Export results" }).click();
  const results = Object.values((await downloadXlsx(page.getByRole("link", { name: "Download" }))).sheets).flat(2);
  assert.ok(results.includes("13800100000") && !results.includes("13800100051"), `${results}`);

  await api("/api/v1/do-not-call", { method: "POST", body: { number: "010-80001234", note: "=opted out" } });
  await page.goto("/do-not-call");
  await row("01080001234").getByText("Account token").waitFor();
  const list = await downloadXlsx(page.getByRole("button", { name: "Download Excel" }));
  assert.match(list.name, /^Do not call_\d{4}-\d\d-\d\d\.xlsx$/);
  assert.deepEqual(list.sheets["Do not call"][1].slice(0, 2), ["01080001234", "=opted out"]);
};
