import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { Transform } from "node:stream";

export const LOOPBACK = "127.0.0.1";

export async function bindUdp(port = 0) {
  const socket = createSocket("udp4").bind(port, LOOPBACK).unref();
  await once(socket, "listening");
  return socket;
}

export async function listen(server) {
  await once(server.listen(0, LOOPBACK).unref(), "listening");
  return server.address().port;
}

/** Returns the first of 1,000 ports, reserved by the rule of xtask/ports until the process exits. */
export async function claimPorts() {
  for (let block = 0; block < 10; block++) {
    const first = 22_000 + ((process.pid + block) % 10) * 1000;
    if (await bindUdp(first + 999).catch(() => undefined)) return first;
  }
  throw new Error("all blocks of ports are in use");
}

/** The network between one browser and the server, for both WebSockets and the audio. */
export class Relay {
  /** Like a firewall that allows only TCP. */
  blocksUdp = false;
  #isUp = true;
  #streams = [];
  #media = [];
  #server;

  async start(serverPort) {
    this.#server = createServer({ noDelay: true }, (client) => {
      if (!this.#isUp) return client.destroy();
      const server = connect({ port: serverPort, host: LOOPBACK, noDelay: true });
      const rewrite = new Transform({ transform: (chunk, _, done) => this.#divertMedia(chunk).then((data) => done(null, data), done) });
      for (const stream of [client, server]) this.#streams.push(stream.on("error", () => stream.destroy()));
      client.pipe(server).pipe(rewrite).pipe(client);
    });
    this.url = `http://${LOOPBACK}:${await listen(this.#server)}`;
    return this;
  }

  /** Silently drops everything on existing connections, for good, and refuses new ones. */
  cut() {
    this.#isUp = false;
    for (const stream of this.#streams) stream.unpipe();
    for (const socket of this.#media) socket.removeAllListeners("message");
  }

  /** Like `cut`, but both ends see their connections close. */
  reset() {
    this.cut();
    for (const stream of this.#streams) stream.destroy();
  }

  restore() {
    this.#isUp = true;
  }

  close() {
    this.reset();
    for (const socket of [this.#server, ...this.#media]) socket.close();
  }

  /** Replaces the port of an ICE candidate. Both ports have five digits, so the frame keeps its length. */
  async #divertMedia(chunk) {
    const match = /(\d{5}) typ host/.exec(chunk.toString("latin1"));
    if (!match) return chunk;
    const [front, back] = [await bindUdp(), await bindUdp()];
    let browserPort;
    front.on("message", (packet, { address, port }) => {
      if (address !== LOOPBACK || this.blocksUdp) return;
      browserPort = port;
      back.send(packet, Number(match[1]), LOOPBACK);
    });
    back.on("message", (packet) => front.send(packet, browserPort, LOOPBACK));
    this.#media.push(front, back);
    chunk.write(String(front.address().port), match.index);
    return chunk;
  }
}
