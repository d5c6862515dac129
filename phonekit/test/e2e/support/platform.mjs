// What tests share: the server, the simulated carrier, a CRM site, Chromium and optionally coturn.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { unzipSync } from "fflate";
import { chromium } from "playwright-core";
import { bindUdp, claimPorts, listen, LOOPBACK } from "./net.mjs";
import { eventually, until } from "./wait.mjs";

const TYPES = { js: "text/javascript", css: "text/css", wav: "audio/wav" };
/** Renewed every 5 s, so a call always has several seconds to use its credential. */
const TURN_TTL_S = 15;
const FLAGS = [
  "--disable-gpu",
  "--use-fake-device-for-media-stream",
  "--deny-permission-prompts",
  "--allow-loopback-in-peer-connection",
  "--test-third-party-cookie-phaseout",
  `--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE ${LOOPBACK}`,
];

export class Platform {
  /** The CRM site, by path. */
  files = {};
  carrierEvents = [];
  callbacks = [];
  #children = [];

  async start(tenants, { hasTurn = false } = {}) {
    this.folder = mkdtempSync(`${tmpdir()}/yunling-webphone-`);
    const first = await claimPorts();
    [this.httpPort, this.sipPort, this.carrierPort] = [first, first + 1, first + 2];
    this.url = `http://${LOOPBACK}:${this.httpPort}`;
    this.crmPort = await listen(createServer((request, response) => this.#serveCrm(request, response)));
    // Another host name than the server's, so the two are different sites.
    this.crm = `http://localhost:${this.crmPort}`;
    this.silentStun = await bindUdp();
    await this.#startCarrier(`${first + 600}-${first + 997}`);
    const iceServer = hasTurn ? this.#startTurn(first + 3) : { urls: [`stun:${LOOPBACK}:${this.silentStun.address().port}`] };
    this.#startServer(tenants, `${first + 10}-${first + 599}`, iceServer);
    this.browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", args: FLAGS });
    // Shared, because each profile costs seconds of CPU.
    this.context = await this.browser.newContext({ permissions: ["microphone"], viewport: { width: 900, height: 240 } });
    await this.context.newPage();
    const served = await eventually(async () => (await fetch(`${this.url}/PhoneKit.zip`)).arrayBuffer());
    this.files = unzipSync(new Uint8Array(process.env.PHONEKIT_ZIP ? readFileSync(process.env.PHONEKIT_ZIP) : served));
  }

  async stop() {
    await this.browser?.close();
    await Promise.all(this.#children.map((child) => child.kill("SIGKILL") && once(child, "exit")));
    rmSync(this.folder, { recursive: true, force: true });
  }

  async killServer() {
    this.server.kill("SIGKILL");
    await once(this.server, "exit");
  }

  runServer() {
    this.#yunling("serve", "--config", `${this.folder}/yunling.yaml`).on("line", console.error);
    this.server = this.#children.at(-1);
  }

  #yunling(...args) {
    if (!process.env.YUNLING_BIN) throw new Error("set YUNLING_BIN, or run `cargo xtask test webphone`");
    return this.#spawn(process.env.YUNLING_BIN, ...args);
  }

  #spawn(program, ...args) {
    const child = spawn(program, args, { stdio: ["ignore", "pipe", "inherit"] });
    process.on("exit", () => child.kill("SIGKILL"));
    child.on("exit", (code, signal) => {
      if (child.killed) return;
      console.error(`${program} ${args[0]} exited with ${code ?? signal}`);
      process.exit(1);
    });
    this.#children.push(child);
    return createInterface(child.stdout);
  }

  async #startCarrier(rtp) {
    const address = `${LOOPBACK}:${this.carrierPort}`;
    const lines = this.#yunling("carrier-sim", "--listen", address, "--rtp", rtp, "--record", `${this.folder}/heard`, "--events", "-");
    lines.on("line", (line) => line.startsWith("{") && this.carrierEvents.push(JSON.parse(line)));
    await until("the carrier", () => this.carrierEvents.length);
  }

  /** Runs coturn with the documented configuration. Returns its entry for `phones.ice_servers`. */
  #startTurn(port) {
    const { folder } = this;
    const secret = randomUUID();
    const [, sample] = /```ini\n([^]*?)```/.exec(readFileSync(new URL("../../../../docs/reference/agents.md", import.meta.url), "utf8"));
    writeFileSync(`${folder}/turnserver.conf`, sample.replace("3478", port).replace("SECRET", secret).replace("203.0.113.10", LOOPBACK));
    const loopback = [`--listening-ip=${LOOPBACK}`, `--relay-ip=${LOOPBACK}`, "--allow-loopback-peers", "--no-tcp", "--no-tls", "--no-dtls"];
    const files = [`--pidfile=${folder}/turnserver.pid`, `--db=${folder}/turndb`, "--log-file=stdout"];
    this.#spawn("turnserver", "-c", `${folder}/turnserver.conf`, "--relay-threads=1", ...loopback, ...files);
    return { urls: [`turn:${LOOPBACK}:${port}`], secret, ttl_s: TURN_TTL_S };
  }

  #startServer(tenants, ports, iceServer) {
    const write = (name, document) => {
      writeFileSync(`${this.folder}/${name}`, JSON.stringify(document, null, 1));
      return `${this.folder}/${name}`;
    };
    const trunk = { name: "carrier", uri: `sip:${LOOPBACK}:${this.carrierPort};transport=udp`, max_calls: 100, max_cps: 50, number_format: "national" };
    write("yunling.yaml", {
      node: "10000",
      data_dir: this.folder,
      database: { url: `sqlite://${this.folder}/yunling.db` },
      http: { listen: `${LOOPBACK}:${this.httpPort}` },
      sip: { listen: [`udp:${LOOPBACK}:${this.sipPort}`] },
      rtp: { address: LOOPBACK, ports },
      phones: { ice_servers: [iceServer] },
      calls: { campaign_hours: { from: "00:00", to: "24:00" } },
      callbacks: { allow: [`${LOOPBACK}/32`] },
      resources: [write("resources.yaml", { trunks: [trunk], accounts: tenants.map((tenant) => tenant.document()) })],
      log: { filter: "warn" },
    });
    this.runServer();
  }

  async #serveCrm(request, response) {
    if (request.method === "POST") {
      this.callbacks.push(await json(request).catch(() => ({})));
      return response.end();
    }
    const body = this.files[request.url.slice(1)];
    response.writeHead(body ? 200 : 404, { "content-type": TYPES[request.url.split(".").pop()] ?? "text/html; charset=utf-8" }).end(body);
  }
}
