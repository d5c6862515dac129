// "Try it" calls the hotline and leaves a message, which is found, played and deleted.
import assert from "node:assert/strict";

const CALLER = "13800100077";

export default async ({ api, open, signIn, go, until, picture }) => {
  const page = await open({ lang: "en-GB" });
  await signIn(page);
  await page.goto("/try?call=inbound");
  await page.getByLabel("Keys").fill("3");
  await page.getByLabel("Caller").fill(CALLER);
  await page.getByRole("button", { name: "Simulate inbound call" }).click();
  await page.locator(".summary", { hasText: "Inbound" }).getByText(CALLER).waitFor();
  await until("the call has ended", async () => (await api("/api/v1/cdrs")).cdrs.length === 1);
  await until("the message is stored", async () => (await api("/api/v1/voicemails")).unheard === 1);
  await picture(page, "try-inbound");

  const row = page.getByRole("row", { name: CALLER });
  await go(page, "Call records");
  await page.getByRole("button", { name: "More filters" }).click();
  await page.locator("[name=callType]").selectOption("agent");
  await page.locator(".empty").waitFor();
  await page.locator("[name=callType]").selectOption("inbound");
  await row.getByText("Inbound").waitFor();

  await go(page, "Voicemail");
  await page.getByText("1 unheard").waitFor();
  await row.getByRole("button", { name: "Play" }).click();
  await page.getByText("0 unheard").waitFor();
  await page.waitForFunction(() => document.querySelector("audio")?.duration > 1);
  assert.equal((await api("/api/v1/voicemails")).unheard, 0);
  await picture(page, "voicemail");
  await row.getByRole("button", { name: "Delete" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Delete" }).click();
  await page.getByText("No voicemail").waitFor();
  assert.deepEqual((await api("/api/v1/voicemails")).voicemails, []);
};
