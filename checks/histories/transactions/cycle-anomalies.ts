/** Finds anomalies that are dependency cycles: G0, G1c, G-single, G2 and their variants. */
import { type Cycle, hasCycle, type Pattern, shortestCycle } from "./cycles.ts";
import type { Dependencies, Edge } from "./dependencies.ts";
import { type Finding, listText } from "./finding.ts";
import type { Name } from "./history.ts";
import type { Move } from "./layers.ts";
import type { AnomalyName } from "./levels.ts";
import type { List } from "./lists.ts";

const ww: Move = { from: 0, kind: "ww", to: 0 };
const wr: Move = { from: 0, kind: "wr", to: 0 };
const rw: Move = { from: 0, kind: "rw", to: 0 };
const time: Move = { from: 0, kind: "time", to: 0 };

const WRITES: Pattern = { first: ww, others: [] };
const INFORMATION: Pattern = { first: wr, others: [ww] };
/** Matches dependency cycles with no two adjacent `rw` edges (G-single, G-nonadjacent). */
const NONADJACENT: Pattern = {
  first: { from: 0, kind: "rw", to: 1 },
  others: (["ww", "wr", "update"] as const).flatMap((kind) => [
    { from: 0, kind, to: 0 },
    { from: 1, kind, to: 0 },
  ]),
};
/** Matches dependency cycles with two adjacent `rw` edges (G2, write skew). */
const ADJACENT: Pattern = {
  first: { from: 0, kind: "rw", to: 1 },
  others: [ww, wr, rw, { from: 1, kind: "rw", to: 0 }],
};
const REAL_TIME: Pattern = { first: time, others: [ww, wr, rw] };

/**
 * Returns a shortest dependency cycle of each kind. Cycles with real-time edges violate only strict
 * serializability, so they are searched for only if there is no other anomaly.
 * @param others the non-cycle anomalies already found
 */
export const findingsInCycles = (
  dependencies: Dependencies,
  others: readonly Finding[],
): readonly Finding[] => {
  if (!hasCycle(dependencies, REAL_TIME)) return [];
  const found = [WRITES, INFORMATION, NONADJACENT, ADJACENT].flatMap((pattern) =>
    findingsBy(pattern, dependencies),
  );
  return found.length + others.length > 0 ? found : findingsBy(REAL_TIME, dependencies);
};

const findingsBy = (pattern: Pattern, dependencies: Dependencies): readonly Finding[] => {
  const cycle = shortestCycle(dependencies, pattern, isNotLostUpdate);
  return cycle === null ? [] : [findingOf(cycle)];
};

const isRw = ({ kind }: Edge): boolean => kind === "rw";

/** False for a cycle of two anti-dependencies on one list: that is reported as a lost update. */
const isNotLostUpdate = (edges: readonly Edge[]): boolean =>
  edges.length > 2 ||
  edges.some(({ kind }) => kind !== "rw" && kind !== "update") ||
  edges[0]!.list !== edges[1]!.list;

const nameOf = (edges: readonly Edge[]): AnomalyName => {
  const has = (kind: Edge["kind"]): boolean => edges.some((edge) => edge.kind === kind);
  if (has("time")) return "real-time";
  const overwritten = edges.filter(isRw).length;
  if (overwritten === 0) return has("wr") ? "G1c" : "G0";
  if (overwritten === 1) return "G-single";
  const isAdjacent = edges.some((edge, at) => isRw(edge) && isRw(edges.at(at - 1)!));
  if (!isAdjacent) return "G-nonadjacent";
  return edges.length === 2 ? "write-skew" : "G2";
};

const findingOf = ({ edges, isShortest }: Cycle): Finding => {
  const why = edges.map((edge, at) => {
    const [before, after] = [`T${at + 1}`, `T${((at + 1) % edges.length) + 1}`];
    return `${before} before ${after}: ${reasonOf(edge, before, after)}`;
  });
  return {
    name: nameOf(edges),
    transactions: edges.map(({ from }) => from),
    why: isShortest ? why : [...why, "There may be a shorter cycle: the search hit its limit."],
  };
};

const reasonOf = ({ kind, list, seen, to }: Edge, before: string, after: string): string => {
  if (list === null) return `${before} had ended when ${after} began`;
  const { name, versions } = list;
  const last = versions[seen - 1]?.element;
  if (kind === "wr") return `${after} read ${last} in ${name}, which ${before} had appended`;
  const next = versions[seen]?.element ?? unseenOf(list, to);
  if (kind === "ww")
    return `${after} appended ${next} to ${name} after ${before} had appended ${last}`;
  const also = kind === "update" ? " and appended to it" : "";
  const read = listText(versions.slice(0, seen).map(({ element }) => element));
  return `${before} read ${read} in ${name}${also}, without ${next}, which ${after} appended`;
};

/** An element that the given transaction appended and that no read observed. */
const unseenOf = ({ appenders, positionOf }: List, appender: number): Name | undefined =>
  [...appenders].find(([element, by]) => by === appender && !positionOf.has(element))?.[0];
