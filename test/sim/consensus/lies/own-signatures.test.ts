/** A test with liars is open if the code's own signatures reject every lie. */
import crypto from "node:crypto";
import { expect, it } from "vitest";
import { consensus, type ConsensusNode, simulate } from "../../../../checks/sim.ts";

/** Returns the fields that accompany a block in a message. */
type Envelope = (node: ConsensusNode, block: string) => object | Promise<object>;

const sha = (text: string) => crypto.hash("sha256", text);
const hmac = (key: string, text: string) => crypto.createHmac("sha256", key).update(text).digest();
const { privateKey } = crypto.generateKeyPairSync("ed25519");
const subtleKey = await crypto.subtle.generateKey({ name: "HMAC", hash: "SHA-256" }, false, [
  "sign",
]);

const ideal = ({ id, sign, verify }: ConsensusNode, block: string) => ({
  signature: verify(id, block, sign(block)) && sign(block),
});

/** Every node applies one command, and keeps announcing its height. */
const openKindsOf = async (envelope: Envelope) => {
  let command: string | undefined;
  const world = consensus({
    liars: 1,
    electionTimeout: 100,
    duration: 300,
    progress: "none",
    faults: { crash: 0, partition: 0, pause: 0, drop: 0, duplicate: 0 },
    accepts: ["shared-module"],
    setup: () => void (command = undefined),
    start(node) {
      let height = 0;
      const announce = async () => {
        const message = { height: ++height, ...(await envelope(node, `block ${height}`)) };
        for (const peer of node.peers) node.send(peer, message);
      };
      node.apply((command ??= node.nextCommand()));
      setInterval(() => void announce(), 100);
      return { receive: () => {} };
    },
  });
  const { verdict, refused = [] } = await simulate(world, { runs: 6 });
  return [verdict, ...refused.map(({ kind }) => kind)];
};

it.for<[string, Envelope]>([
  ["an HMAC", ({ id }, block) => ({ x: hmac(id, block).readInt32LE() })],
  ["Ed25519", (_, block) => ({ x: crypto.sign(null, Buffer.from(block), privateKey)[0] })],
  [
    "Web Crypto",
    async (_, block) => ({
      x: (await crypto.subtle.sign("HMAC", subtleKey, Buffer.from(block))).byteLength,
    }),
  ],
  ["a field with that name", ({ id }, block) => ({ voteSig: `${id}/${block.length}` })],
  ["a keyed hash", ({ id }, block) => ({ s: sha(id + block) })],
  [
    "a keyed hash that is named as a digest",
    ({ id }, block) => ({ from: id, hash: sha(id + block) }),
  ],
  ["a keyed hash deep in the message", ({ id }, block) => ({ a: { b: { c: sha(id + block) } } })],
  [
    "a signature of two parts",
    ({ id }) => ({ header: { signature: { r: `${id} has signed this block`, s: 1 } } }),
  ],
  [
    "an HMAC beside ideal signatures",
    (node, block) => ({ ...ideal(node, block), tag: hmac(node.id, block) }),
  ],
])("is open if nodes sign with %s", async ([, envelope]) => {
  expect(await openKindsOf(envelope)).toEqual(["nothing-found", "real-signatures"]);
});

it.for<[string, Envelope]>([
  ["nothing", () => ({})],
  ["the digest of a block", (_, block) => ({ d: sha(block) })],
  ["a digest with that name", (_, block) => ({ vote: { block: { hash: sha(block) } } })],
  ["the digest of their own data", ({ id }) => ({ data: `${id}'s batch`, hash: sha(id) })],
  [
    "digests that others quote",
    ({ id }) => ({ hash: sha(id), parent: sha(id === "n2" ? "n3" : "n2") }),
  ],
  ["a nonce", () => ({ nonce: crypto.randomBytes(16) })],
  ["an ideal signature that nobody verifies", ({ sign }, block) => ({ sig: sign(block) })],
  [
    "ideal signatures and a common coin",
    (node, block) => ({ ...ideal(node, block), coin: hmac("", block) }),
  ],
])("passes if messages have %s", async ([, envelope]) => {
  expect(await openKindsOf(envelope)).toEqual(["nothing-found"]);
});
