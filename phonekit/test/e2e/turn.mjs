// A WebPhone that can reach the server only through coturn, with expiring credentials.
import assert from "node:assert/strict";
import { scenario } from "./support/tenant.mjs";
import { hearEachOther } from "./support/tones.mjs";
import { until } from "./support/wait.mjs";

/** Runs in the page. */
function forceRelay() {
  window.RTCPeerConnection = new Proxy(window.RTCPeerConnection, {
    construct: (Class, [config]) => new Class({ ...config, iceTransportPolicy: "relay" }),
  });
}

/** Runs in the page. Returns the type of the candidate that carries the call. */
async function selectedCandidate() {
  const stats = await window.probe.peers.at(-1).getStats();
  const { selectedCandidatePairId } = [...stats.values()].find(({ type }) => type === "transport");
  return stats.get(stats.get(selectedCandidatePairId).localCandidateId).candidateType;
}

/** Runs in the page. Returns "relay", or the TURN server's error code. */
async function allocate(iceServers) {
  const peer = new RTCPeerConnection({ iceServers });
  const outcome = new Promise((resolve) => {
    peer.onicecandidate = ({ candidate }) => resolve(candidate?.type ?? "no candidate");
    // Codes from 600 are the browser's own, for an interface that cannot reach the server.
    peer.onicecandidateerror = ({ errorCode }) => errorCode < 600 && resolve(errorCode);
  });
  peer.addTransceiver("audio");
  await peer.setLocalDescription();
  return outcome.finally(() => peer.close());
}

scenario("a page that outlives its first TURN credential has audio through coturn", { group: "waiting", hasTurn: true }, async (t) => {
  const a = await t.signIn();
  await a.page.evaluate(forceRelay);
  // Issued after the page's first credential, so it expires no earlier.
  const { iceServers } = await (await t.socket("1002")).ok("auth");
  const [expiry, user] = iceServers[0].username.split(":");
  assert.equal(user, `1002.${t.sid}`);
  assert.equal(await a.page.evaluate(allocate, iceServers), "relay");

  await until("the credential to expire", () => Date.now() / 1000 > Number(expiry));
  // coturn's clock can lag behind.
  await until("coturn to refuse it", async () => (await a.page.evaluate(allocate, iceServers)) === 401);
  await t.callOut(a);
  await hearEachOther(a, t.customer);
  assert.equal(await a.page.evaluate(selectedCandidate), "relay");
});
