/**
 * Compatibility with checkpoints of format 1. That format identified a model only by the text of
 * its sources and by the environment variables named in that text. It did not record what the model
 * actually read.
 */
import type { ModuleSources } from "../../io/modules/source-digest.ts";
import { namedVariables, ENVIRONMENT_READ } from "../../io/modules/named-variables.ts";

/** The current model's identity, in the terms that checkpoints of format 1 use. */
export interface Format1 {
  /** Prefixes of the source digests that a format 1 checkpoint of this model may have. */
  readonly sources: readonly string[];
  /** The environment variables that the model's source text names, as in `process.env.NODES`. */
  readonly named: readonly string[];
}

export const format1Of = (sources: ModuleSources, lasting: string): Format1 => ({
  // A checkpoint of format 1 identifies a built-in model by a hash that changes with each build of
  // the package. So besides the current hash, accept the hash from the release that wrote format 1
  // (`CATALOGUE`), if the build-independent hash `lasting` shows that the model is unchanged.
  sources: [
    sources.digest,
    ...Object.entries(CATALOGUE).flatMap(([built, lastingPrefix]) =>
      lasting.startsWith(lastingPrefix) ? built : [],
    ),
  ],
  named: namedVariables(sources),
});

/**
 * Whether a model's sources may read inputs that format 1 did not record: they import `fs`, or use
 * `env` other than to read a named variable. The text is searched, because such a read may happen
 * only in states that a resumed search skips.
 */
export const mayHaveUnrecordedReads = ({ files }: ModuleSources): boolean =>
  [...files].some(([file, { text }]) => {
    const masked = file.includes("node_modules") ? text : text.replaceAll(ENVIRONMENT_READ, "\0");
    return /(?<!\0\s*=\s*process\.)\benv\b(?!(?:\??\.|\[.)\0)|["'](?:node:)?fs["'/]/.test(masked);
  });

/**
 * Recognises built-in models in old checkpoints (format 1). Each key is a model's hash in the
 * release that wrote those checkpoints. The value is the same model's build-independent hash
 * (`lastingDigestOf`).
 *
 * Never update this table, since it describes that release. If a model has changed since, resuming
 * only takes longer: the search is repeated, and compared with the checkpoint.
 */
const CATALOGUE: Readonly<Record<string, string>> = {
  "6064a08a4ce294e8": "82fb43f9c282a544", // le-lann
  d7a99f75f250f2a5: "769284014951030e", // chang-roberts
  "060d92248b12ce30": "e16dc30eb54e111a", // token-ring-election
  "40c5069972182c98": "50bb79fefa5900b1", // bully
  e8cee695055925ac: "f43ae64ae92c93db", // bully-with-halt
  ccec427c3596c14a: "feacfc0e3f5a6496", // bully-with-epochs
  "6137e892fea2a2a2": "b523832dd3247226", // bully-with-poll
  bbc413f612e2cdeb: "5614e07116cd5d17", // bully-with-quorum
  "66a520ece31c98f5": "1c6392fe7294f429", // fast-leader-election
  b15d353554360c3f: "7e4d6f45a308f14c", // zen-discovery
  "60eed50e1543f116": "703cea157dba0e7e", // zen-terms
  "3df458dd3c3fc4c1": "7c0d3ba11fb40edf", // mongodb-pv0
  "159ff5285e95badd": "67de943682560374", // mongodb-takeover
  "4ad02fc7064614a7": "3d98d67388d7511e", // failover
  "61e8aef95355c8cc": "623df7defa252c9b", // oral-messages
  e56db1dfc74e8893: "46818625d7c9e062", // signed-messages
  "953f1eb88e8cb678": "5f1a2cf1d9afad57", // ten-generals
  a5f17cd6c34ca4c0: "432dde3d4e59ab63", // modular-redundancy
  "9a68a5a753ace4bb": "e37d91e83a6d1f15", // reliable-broadcast
  ae0cac7e8d2fc6ab: "f3b7b733f2b4444d", // pbft
  "7f4d499f31301a5b": "30fe7f35d4052ed2", // hotstuff
  "68aa24bc2a57f147": "360fd3eea2f563b1", // tendermint
  "5a02da89c22b51d5": "f83035df0a3b3a67", // proof-of-work
  d219918ee2a6fcb4: "5470cf98a50d31a7", // two-phase-commit
  e7700ae7f2595b50: "7fb54e5d4b78753a", // presumed-abort
  "5ea398ef56f203e9": "dddcdb00f5e59c65", // presumed-abort-open
  "837e100fbe852856": "0efbbea82b096d33", // three-phase-commit
  a937787d0f6bba34: "f84edab40ba7fe65", // try-confirm-cancel
  "6d4e9231b8d0c5e7": "96cd4cd6d0830874", // message-table
  "78dc3988098cf213": "caa71c3c19abeac9", // transactional-messages
  bcf667fa7b611584: "86a7a7e0a6216d9f", // majority-write
  d489a18faa469f56: "42fd28794ff010b0", // paxos
  b79549d455d28f01: "b2f610646e4e3b39", // dueling-proposers
  "4962e6b9331111ae": "b3829d49047639a9", // fast-paxos
  "476166d9f61970dc": "03ac8e869a159ba7", // multi-paxos
  c1bc8aac124742e0: "0f038993a4866b0c", // multi-paxos-reads
  cd257b84dea6903c: "68999c0443a8e0be", // multi-paxos-open
  eaa62acf7d2ffd48: "3150f65818ae96fa", // raft
  a2bcd1b1797a47d2: "6ee5c080e5b32d96", // raft-elections
  fd5611924e78a67d: "0a6b9ed69561f7ae", // raft-atomic
  "1004db914e183226": "859d11455eec9d98", // raft-membership
  b6e0743a9db40bc6: "a6b54904c65e3ee7", // raft-growth
  "433cd2596d9e1e06": "0d4340354b72d329", // raft-pre-vote
  ca545c8e71c8d533: "aa1447132fb3578a", // raft-reads
  b6bd3ff49855df01: "ec761130107cc1cc", // raft-leases
  "84dbb9df458a00ea": "c0118a3e5b1ea5fd", // raft-sessions
  "7069a77c0fad5600": "8177c034b1739c22", // raft-snapshots
  "25e1c67a6f9e0c2c": "61c09f746d621c2a", // raft-open
  "4e6bf3551897f4ca": "b1c976144b809862", // zab
  edac1179c1e40031: "0d42c171fa1aa788", // zab-membership
  "5dbe9f0fe2bdbc24": "ad0d573f2c134d96", // zab-observers
  "7668749f3432d769": "0b91a01e3995233a", // zab-reads
  "1a711521b56965d9": "2650969fbd18b366", // zab-sessions
  "2af2792b32dee969": "95f8e1b70588f894", // zab-open
  "960a6ddd6e7e874b": "2a491f95494f3e79", // quorum-register
  "6c668907e813fc5c": "092113968a938817", // sloppy-quorum
  "2ac505ed983a9ee3": "1ff4f7d06ebed80f", // cap-register
  "1fc91869a251be51": "067ad112ff41baef", // mongodb-pv1
  "48db2d77261b7c93": "81d017e5b16bf316", // kafka-isr
  ec77c6c4cb38560c: "7d755acef2238ecb", // kafka-durability
  "331157e7fbbbd44f": "2bd0d2f54672b70b", // gossip
  "31cb0b04ab0eb55a": "b4ead09856e36f68", // gossip-digests
  "60838ee7b9eebbb7": "3e542106767c583d", // rumour-mongering
  e59c319c1c05cce3: "6da26f7697df7f11", // death-certificates
  "4256bb2de0bf4dfa": "39e772e4b5e4cd18", // eureka
  "44e31cd251f9612d": "bda73a5bdf53f8f0", // eureka-replication
  db66ce2a08e825a4: "467117c31ffad9fd", // atomic-commit
  "7b6c1734bb48e341": "bb93affb469188c1", // two-phase-commit-refinement
  d468d7d9f137cda4: "6f71e0dacfea1018", // consensus
  "38d678ffd27eb207": "5863fab83d2291a2", // paxos-refinement
  "7ad233eb31fa44af": "ddc24ac3f76e7d45", // replicated-log
  "04d3f9c913e3eb06": "2b090c759cee991f", // raft-refinement
  "07c6f4f0b3e8c7ba": "006558325c5a2b27", // ccf-rollback
  a8c707ce94bea00c: "404fc1b223943613", // cockroachdb-lease
  "5a67749e87639281": "fcad5dbc3fb688f1", // elasticsearch-stale-copy
  b2b547bfaceaaef6: "21e7faafcd30abb7", // etcd-consistent-index
  "44643562d321c6a0": "41ba1a1de8969120", // etcd-lock
  "625151bf778af4bf": "44551febc0f7d95f", // etcd-pre-vote
  "1c29837c9c168423": "32d61b51599cb354", // etcd-reads
  "50084c6adcef3867": "263f8b926b034513", // figure-8
  "2af9ccdd3492dfec": "43a3771d1336fb35", // hazelcast-lock
  "4959074390cda9f3": "65fab61e903566fd", // kafka-high-watermark
  f03a749a16adda57: "e93567641f5190cc", // one-vote
  d27321639be57cf3: "bb43ff2c2c0c69f7", // openraft-hand-over
  "7375efaf59039dc0": "285fefe3a45f1adb", // rethinkdb-status
  "0f1857cd54395c52": "a681e3864f3ea8e1", // tidb-retry
  c06d2b81b8fa39c8: "4e9fe1542b9c0d8a", // zookeeper-database
  "2dd442de3e143503": "68192d4221fc2e73", // zookeeper-diff
  "49b50345be958080": "d271089cb103d753", // zookeeper-new-leader
};
