// A customer's server fails; the console shows it, sends again in vain, and once more when it is mended.
import assert from "node:assert/strict";
import { createServer } from "node:http";

export default async ({ account, application, api, open, signIn, until, picture }) => {
  let isMended = false;
  const taken = [];
  const customer = createServer((request, answer) => {
    let body = "";
    request.on("data", (piece) => (body += piece));
    request.on("end", () => {
      if (isMended) taken.push({ id: request.headers["webhook-id"], body });
      // By itself the platform does not come back while this takes.
      answer.writeHead(isMended ? 200 : 500, { "retry-after": "600" }).end(isMended ? "taken" : "out of order");
    });
  });
  await new Promise((listening) => customer.listen(0, "127.0.0.1", listening));
  const cdrUrl = `http://127.0.0.1:${customer.address().port}/result`;
  const notice = { appid: application, to: "13800100013", contents: [{ type: "digits", content: "1" }], cdrUrl };
  const { requestid } = await api(`/Accounts/${account}/VoiceNotices`, { method: "POST", body: notice });

  const page = await open();
  await signIn(page);
  // An identifier goes into the one field for all of them.
  await page.getByRole("searchbox").fill(requestid);
  await page.keyboard.press("Enter");
  await page.locator(".story").getByText("推送失败").first().waitFor();
  await page.getByRole("tab", { name: /回调/ }).click();
  const callback = page.locator(".callback");
  await callback.getByText("out of order").first().waitFor();
  await picture(page, "callback-failed");

  const again = callback.getByRole("button", { name: "重新发送" });
  await again.click();
  await callback.getByText("out of order").nth(1).waitFor();
  isMended = true;
  await again.click();
  await callback.getByText("已送达").waitFor();
  assert.equal(taken.length, 1);
  assert.equal(JSON.parse(taken[0].body).requestid, requestid);
  customer.close();

  // The request log fits the page despite the long path, and a click on the row opens the details.
  await until("the request is logged", async () => (await api(`/api/v1/requests?requestId=${requestid}`)).requests.length);
  await page.goto(`/requests?requestId=${requestid}`);
  await page.locator("tbody tr").first().click({ position: { x: 8, y: 8 } });
  const details = page.getByRole("dialog", { name: "请求详情" });
  await details.getByText(`/Accounts/${account}/VoiceNotices`).waitFor();
  await details.getByText(requestid).first().waitFor();
  assert.equal(await page.locator(".table").evaluate((table) => table.scrollWidth - table.clientWidth), 0);
};
