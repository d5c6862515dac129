// Opening a click-to-dial link calls nobody. Its button places one call, also after a double click or a reload.
import assert from "node:assert/strict";

export default async ({ account, application, api, axe, open }) => {
  const body = { caller: "13800100050", callee: "13800200050" };
  const { url } = await api(`/api/v1/applications/${application}/dial-links`, { method: "POST", body });
  const calls = async () => (await api(`/Accounts/${account}/Applications/${application}/ctc/Conversations`)).conversations;
  const page = await open();
  const { pathname, search } = new URL(url);
  await page.goto(pathname + search, { waitUntil: "networkidle" });
  await axe(page, "the link");
  assert.deepEqual(await calls(), []);

  await page.getByRole("button", { name: "呼叫" }).dblclick({ delay: 100 });
  await page.getByRole("status").getByText("通话中").waitFor();
  await page.reload();
  await page.getByRole("button", { name: "呼叫" }).press("Enter");
  await page.getByRole("status").getByText("通话中").waitFor();
  await page.getByRole("button", { name: "挂断" }).click();
  await page.getByRole("button", { name: "再次呼叫" }).waitFor();
  assert.equal((await calls()).length, 1);
};
