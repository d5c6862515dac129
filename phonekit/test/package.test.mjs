import assert from "node:assert/strict";
import { test } from "node:test";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { unzipSync } from "fflate";

const root = fileURLToPath(new URL("..", import.meta.url));
const run = (cwd, program, ...args) => execFileSync(program, args, { cwd, encoding: "utf8" });

test("the archive has the published files, and its scripts load in any page encoding", () => {
  const files = unzipSync(readFileSync(join(root, "dist/PhoneKit.zip")));
  for (const name of ["js/PhoneKit.js", "js/jssip-3.3.6.min.js", "template/template.html", "res/ringtone.wav"]) {
    const bytes = files[`PhoneKit/${name}`];
    assert.ok(readFileSync(join(root, "dist/PhoneKit", name)).equals(bytes), name);
    if (name.endsWith(".js")) assert.ok(bytes.every((byte) => byte < 128), name);
  }
});

test("the npm package type-checks and imports outside a browser", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "phonekit-"));
  t.after(() => rmSync(folder, { recursive: true }));
  run(root, "npm", "pack", "--silent", "--pack-destination", folder);
  const [archive] = readdirSync(folder);
  const installed = join(folder, "node_modules/yunling-phonekit");
  mkdirSync(installed, { recursive: true });
  run(folder, "tar", "xf", archive, "--strip-components=1", "-C", installed);
  assert.deepEqual(readdirSync(join(installed, "dist/PhoneKit")), ["js", "res", "template"]);
  const program = `import { PhoneKit, type CallEvent } from "yunling-phonekit";
    PhoneKit.on("call", (event: CallEvent) => event.userArea);
    // @ts-expect-error There is no phone type 4.
    console.log((await PhoneKit.login({ phoneType: 4 })).statusCode);`;
  writeFileSync(join(folder, "app.mts"), program);
  run(folder, join(root, "node_modules/.bin/tsc"), "--strict", "--skipDefaultLibCheck", "--module", "nodenext", "app.mts");
  assert.equal(run(folder, "node", "app.mjs"), "90001\n");
});
