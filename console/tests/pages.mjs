// Steps that apply to any page of the console.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

/** Opens a page by its label in the navigation, expanding its group first if necessary. */
export async function go(page, label) {
  const link = page.locator("aside nav").getByRole("link", { name: label, exact: true, includeHidden: true });
  await link.waitFor({ state: "attached" });
  if (!(await link.isVisible())) await link.locator("xpath=ancestor::section").getByRole("button").click();
  await link.click();
}

/** Rules that axe-core rates as moderate, but that screen reader users navigate by. */
const STRUCTURE_RULES = ["heading-order", "landmark-unique"];

/** Returns axe-core's serious and critical findings on the page as it is now. */
export async function accessibilityFindings(page) {
  if (!(await page.evaluate(() => "axe" in globalThis))) {
    await page.evaluate(readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8"));
  }
  const violations = await page.evaluate(async () => {
    // A list is dimmed during a slow refresh, which would make its contrast depend on timing.
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(".load > * { opacity: 1 !important; transition: none !important; }");
    document.adoptedStyleSheets = [sheet];
    const rules = { "label-content-name-mismatch": { enabled: true } };
    return (await globalThis.axe.run({ resultTypes: ["violations"], preload: false, rules })).violations;
  });
  return violations
    .filter(({ id, impact }) => ["serious", "critical"].includes(impact) || STRUCTURE_RULES.includes(id))
    .map(({ id, nodes }) => `${id}: ${nodes.slice(0, 3).map((node) => node.html.slice(0, 160)).join(" | ")}`);
}

export async function axe(page, what) {
  assert.deepEqual(await accessibilityFindings(page), [], `axe-core: ${what}`);
}
