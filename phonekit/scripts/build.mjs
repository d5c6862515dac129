// Writes dist/. With --module, also writes the npm entry point to esm/dist/.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { zipSync } from "fflate";
import { ringtone } from "./ringtone.mjs";

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
const bundledPackages = new Set(["node_modules/lucide-static"]);

/** @param {string} path */
const read = (path) => readFileSync(path, "utf8");

/**
 * The output is ASCII, so it also works on GBK pages.
 * @param {string} entry
 * @param {import("esbuild").Format} format
 */
async function bundle(entry, format = "iife") {
  const result = await build({ entryPoints: [entry], format, target: "es2020", bundle: true, minify: true, write: false, metafile: true });
  for (const input of Object.keys(result.metafile.inputs)) {
    const folder = /^node_modules\/[^/]+/.exec(input);
    if (folder) bundledPackages.add(folder[0]);
  }
  return result.outputFiles.map((file) => file.text).join("");
}

/** @param {string} html */
function inlineIcons(html) {
  return html.replace(/<i data-icon="([\w-]+)"><\/i>/g, (_, name) =>
    read(`node_modules/lucide-static/icons/${name}.svg`).replace(/^[^]*<svg/, '<svg aria-hidden="true"').replace(/\s+/g, " "),
  );
}

function licenses() {
  const notices = [...bundledPackages].sort().map((folder) => {
    const file = readdirSync(folder).find((name) => /^license/i.test(name));
    return `${folder.replace("node_modules/", "")}\n\n${read(`${folder}/${file}`)}`;
  });
  return [`PhoneKit\n\n${read("../LICENSE")}`, ...notices].join("\n\n-----\n\n");
}

/**
 * Leaves an up-to-date folder untouched, because the server that embeds it would be recompiled.
 * @param {string} folder
 * @param {Record<string, string | Uint8Array>} contents
 */
function writeFolder(folder, contents) {
  const files = Object.entries(contents).map(([name, data]) => ({ path: `${folder}/${name}`, bytes: Buffer.from(data) }));
  if (files.every(({ path, bytes }) => existsSync(path) && readFileSync(path).equals(bytes))) return;
  rmSync(folder, { recursive: true, force: true });
  for (const { path, bytes } of files) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, bytes);
  }
}

const kit = {
  "PhoneKit/js/PhoneKit.js": await bundle("src/global.ts"),
  "PhoneKit/js/jssip-3.3.6.min.js": await bundle("src/jssip.ts"),
  "PhoneKit/js/toolbar.js": await bundle("src/toolbar/main.ts"),
  "PhoneKit/template/template.html": inlineIcons(read("src/toolbar/template.html")),
  "PhoneKit/res/toolbar.css": read("src/toolbar/toolbar.css") + read("src/toolbar/panels/panels.css"),
  "PhoneKit/res/ringtone.wav": ringtone(),
  "PhoneKit/res/LICENSES.txt": licenses(),
};
const entries = Object.fromEntries(Object.entries(kit).map(([name, data]) => [name, Buffer.from(data)]));
const demoScript = await bundle("demo/crm.ts");
writeFolder("dist", {
  ...kit,
  // A fixed time makes the archive reproducible.
  "PhoneKit.zip": zipSync(entries, { mtime: new Date(2020, 0, 1) }),
  "demo/crm.html": read("demo/crm.html").replace('<script src="crm.ts">', () => `<script>${demoScript}`),
});
if (process.argv.includes("--module")) writeFolder("esm/dist", { "index.js": await bundle("src/index.ts", "esm") });
