// usage: node console/tests/serve.mjs [PORT] [SERVER]
// Serves the console as `cargo xtask console` built it last, and passes everything else on to a running
// `yunling dev`: so that one sees a change without building the product again.
import { createServer, request } from "node:http";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { pipeline } from "node:stream";

const port = Number(process.argv[2] ?? 8090);
const server = new URL(process.argv[3] ?? "http://127.0.0.1:8080");
const built = new URL("../../platform/assets/console/", import.meta.url);
const kinds = { wasm: "application/wasm", js: "text/javascript", css: "text/css", svg: "image/svg+xml" };
const policy =
  "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; img-src 'self' data: blob:; media-src 'self' blob:; connect-src 'self'; frame-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

const proxy = createServer((asked, answer) => {
  const path = new URL(asked.url, server).pathname;
  if (path.startsWith("/assets/")) {
    const name = path.slice("/assets/".length);
    answer.writeHead(200, { "content-type": kinds[name.split(".").at(-1)], "content-encoding": "br" });
    return answer.end(readFileSync(new URL(`${name}.br`, built)));
  }
  const isOther = /^\/(api|docs|dev|PhoneKit|Accounts|v1|record|export|healthz|metrics|openapi\.json)(\/|$)/.test(path);
  if (!isOther && asked.headers.accept?.includes("text/html")) {
    answer.writeHead(200, { "content-type": "text/html; charset=utf-8", "content-security-policy": policy, "x-content-type-options": "nosniff" });
    return answer.end(readFileSync(new URL("index.html", built)));
  }
  const passed = request(new URL(asked.url, server), { method: asked.method, headers: asked.headers }, (got) => {
    answer.writeHead(got.statusCode, got.headers);
    got.pipe(answer);
  });
  passed.on("error", () => answer.writeHead(502).end());
  asked.pipe(passed);
});

proxy.on("upgrade", (asked, socket, head) => {
  const upstream = connect(Number(server.port || 80), server.hostname);
  const headers = Object.entries(asked.headers).map(([name, value]) => `${name}: ${value}\r\n`);
  upstream.write(`${asked.method} ${asked.url} HTTP/1.1\r\n${headers.join("")}\r\n`);
  upstream.write(head);
  pipeline(socket, upstream, socket, () => upstream.destroy());
});

proxy.listen(port, "127.0.0.1", () => console.log(`http://127.0.0.1:${port} → ${server}`));
