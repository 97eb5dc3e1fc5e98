/**
 * Analyses a history of transactions on read-write registers. For each register, it reports the
 * anomalies that show on that register alone, and adds edges to the transactions' dependency graph.
 */
import { cached } from "../../base/collections.ts";
import { historyCaveat } from "../../results/history-caveats.ts";
import { type Level, levelsAtLeast, type Order, ORDERS, strengthOf } from "../../results/levels.ts";
import { type Dependencies, type TxnEdge, type KeyAnalysis, type Work } from "./dependencies.ts";
import type { TxnFindings } from "./finding.ts";
import { type TxnHistory, MISSING } from "./history.ts";
import { searchOrders } from "./order-search.ts";
import { findsOrder } from "./order-witness.ts";
import { findingsInRegister, type Register, tracesReads } from "./registers.ts";
import { type Name, nameText, type TxnNames } from "./steps.ts";
import { INITIAL, type OrderEvidence, type VersionOrder, versionOrderOf } from "./version-order.ts";
import { indexWrites } from "./writes.ts";

/**
 * Reports the anomalies within each register, and adds the dependencies that the register implies
 * to `graph`. To bound memory, only one register is indexed at a time.
 */
export function* analyseRegisters(
  history: TxnHistory,
  graph: Dependencies,
  findings: TxnFindings,
): Work<KeyAnalysis> {
  const { writers, initial: apparent } = yield* traceReads(history, graph);
  const guessedInitial = history.initial === undefined ? apparent : null;
  const initial = history.initial ?? (history.isNative ? null : guessedInitial);
  const evidence = { history, graph, writers };
  const registerAt = (key: number): Register => ({ ...indexWrites(history, key), initial });

  if (guessedInitial !== null && history.isNative)
    findings.notes.push(
      `${nameText(guessedInitial)} was read but never written, and no read returned null: ` +
        "keys start as null, unless --initial states another value",
    );
  else if (guessedInitial !== null)
    findings.assume(historyCaveat("unwritten-value", nameText(guessedInitial)));

  for (const key of history.keys.keys()) {
    const register = registerAt(key);
    findings.addAll(findingsInRegister(register, history));
    if (!tracesReads(history)) addEdgesOfReads(graph, register, key);
    else addEdges(graph, register, versionOrderOf(register, evidence), key);
    yield;
  }

  if (!tracesReads(history)) {
    findings.assume(historyCaveat("unrecorded-writes"));
    return { explain: (edge, txnName) => reasonOfReads(edge, history, txnName) };
  }

  const indexed = cached(registerAt);
  const ordered = cached((key: number) => versionOrderOf(indexed(key), evidence));
  return {
    explain: (edge, txnName) => reasonOf(edge, indexed(edge.key), ordered(edge.key), txnName),
    conclude: () => {
      if (searchOrders(evidence, findings)) return;
      findings.assume(historyCaveat("unordered-writes"), unprovenLevels(evidence, findings));
    },
  };
}

/** The snapshot and serializable levels that are not violated, but for which no order is found. */
const unprovenLevels = (evidence: OrderEvidence, findings: TxnFindings): readonly Level[] => {
  let unproven = levelsAtLeast("snapshots", "none").filter((level) => !findings.excludes(level));
  // An order proves its own level and all weaker ones, so the strongest are tried first.
  for (const isolation of ["serial", "snapshots"] as const)
    for (const order of ORDERS.toReversed()) {
      const level = levelsAtLeast(isolation, order)[0]!;
      if (unproven.includes(level) && findsOrder(evidence, isolation, order))
        unproven = unproven.filter((other) => !levelsAtLeast(...strengthOf(other)).includes(level));
    }
  return unproven;
};

/**
 * For each read, finds the transaction that wrote the value. Also guesses the registers' initial
 * value, which is null by default. If all reads without a writer return the same value, say 0, and
 * no transaction writes 0 to any key, the guess is 0. A pass that needs the guess is open.
 */
function* traceReads(
  history: TxnHistory,
  graph: Dependencies,
): Work<{ readonly writers: Int32Array; readonly initial: Name | null }> {
  const writers = new Int32Array(history.steps).fill(MISSING);
  const unwritten = new Set<Name | null>();
  for (const key of history.keys.keys()) {
    const { steps, writeOf } = indexWrites(history, key);
    for (const { at, value, isWrite } of steps) {
      if (isWrite) continue;
      const write = writeOf.get(value);
      if (write !== undefined) {
        writers[at] = write.txn;
        graph.observe(write.txn);
      } else if (unwritten.size < 2) unwritten.add(value);
    }
    yield;
  }

  const canGuess = history.writes !== null && unwritten.size === 1;
  const [initial = null] = canGuess ? unwritten : [];
  if (initial === null) return { writers, initial };
  for (let at = 0; at < history.steps; at++) {
    const { isWrite, value } = history.stepAt(at);
    if (isWrite && value === initial) return { writers, initial: null };
  }
  return { writers, initial };
}

const addEdges = (
  graph: Dependencies,
  { lastWriteOf }: Register,
  { readers, successors }: VersionOrder,
  key: number,
): void => {
  const addOverwrites = (version: number, order: Order, newer: readonly number[]): void => {
    const versionReaders = readers.get(version);
    if (versionReaders === undefined || newer.length === 0) return;
    const addToNewer = graph.fanTo(newer, versionReaders.size);
    const cause = { order, key, version };
    for (const txn of versionReaders) {
      addToNewer(txn, "rw", cause);
      if (lastWriteOf.has(txn)) addToNewer(txn, "snapshot", cause);
    }
  };

  const written = [...lastWriteOf.keys()].filter((txn) => graph.isCommitted(txn));
  addOverwrites(INITIAL, "none", written);
  for (const version of written) {
    for (const txn of readers.get(version) ?? [])
      graph.add(version, txn, "wr", { order: "none", key, version });
    const next = successors.get(version);
    if (next === undefined) continue;
    const newer = ORDERS.map((): number[] => []);
    for (const [txn, { order, earlier, later }] of next) {
      graph.add(version, txn, earlier === later ? "ww" : "snapshot", { order, key, version });
      newer[ORDERS.indexOf(order)]!.push(txn);
    }
    for (const [at, order] of ORDERS.entries()) addOverwrites(version, order, newer[at]!);
  }
};

const reasonOf = (
  { from, to, kind, version }: TxnEdge,
  { name, lastWriteOf, initial }: Register,
  { successors }: VersionOrder,
  txnName: TxnNames,
): string => {
  const before = txnName(from);
  const after = txnName(to);
  const older = nameText(lastWriteOf.get(version)?.value ?? initial);
  if (kind === "wr") return `${after} read ${older} in ${name}, which ${before} had written`;
  const newer = nameText(lastWriteOf.get(to)!.value);
  if (kind === "ww")
    return `${after} read ${older} in ${name}, which ${before} had written, and then wrote ${newer}`;

  const seen = from === version ? `wrote ${older} to ${name}` : `read ${older} in ${name}`;
  const also = kind === "snapshot" && from !== version ? " and wrote to it" : "";
  const fact = `${before} ${seen}${also}, and ${after} wrote the newer ${newer}`;
  const succession = successors.get(version)?.get(to);
  if (succession === undefined) return fact;

  const { order, earlier, later } = succession;
  const didEarlier = `${earlier === version ? "wrote" : "read"} ${older}`;
  const didLater = `${later === to ? "wrote" : "read"} ${newer}`;
  const first = txnName(earlier);
  const second = txnName(later);
  if (earlier === later) return `${fact}: ${first} ${didEarlier} first`;
  if (order === "none") return `${fact}: ${second} ${didLater}, and saw another write of ${first}`;
  const where = order === "process" ? " in the same process" : "";
  return `${fact}: ${first} ${didEarlier} and had ended when ${second}, which ${didLater}, began${where}`;
};

/**
 * Adds dependencies for a history that omits its writes, as a test for the long-fork anomaly may.
 * Each transaction that read null from this register must precede each transaction that read a
 * value.
 */
const addEdgesOfReads = (graph: Dependencies, { steps }: Register, key: number): void => {
  const empty = steps.filter(({ value }) => value === null);
  const full = new Set(steps.filter(({ value }) => value !== null).map(({ txn }) => txn));
  const addToFull = graph.fanTo([...full], empty.length);
  for (const { txn } of empty) addToFull(txn, "snapshot", { order: "none", key, version: INITIAL });
};

const reasonOfReads = (
  { from, to, key }: TxnEdge,
  history: TxnHistory,
  txnName: TxnNames,
): string => {
  const { value } = history.stepsOf(to).find((step) => step.key === key && step.value !== null)!;
  return `${txnName(from)} read null in ${history.keyText(key)}, and ${txnName(to)} read ${nameText(value)}`;
};
