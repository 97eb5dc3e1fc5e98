/**
 * Each message has a fairness class, whose name includes its versions. With ranks for versions, one
 * name stands for different messages along a run, and could seem starved although each is
 * delivered. A real version keeps its rank from some step on, or disappears. So a step after which
 * a rank stands for another version counts as a step of all classes that name this rank.
 */
import { cached } from "../../base/collections.ts";
import { isStrong } from "../../semantics/fairness.ts";
import { versionsOfMessage } from "../../semantics/network/renamed-versions.ts";
import type { Tables } from "../states/tables.ts";

/** For the first `scanned` messages of a search, the strongly fair classes that name each rank. */
interface StrongClasses {
  scanned: number;
  readonly byRank: (rank: number) => Set<string>;
}

const strongClasses = new WeakMap<Tables, StrongClasses>();

const strongClassesOf = (tables: Tables): StrongClasses["byRank"] => {
  const { envelopes, fairness } = tables;
  const known = strongClasses.getOrInsertComputed(tables, () => ({
    scanned: 0,
    byRank: cached((_rank: number) => new Set<string>()),
  }));
  for (; !fairness.isWeak && known.scanned < envelopes.size; known.scanned++)
    for (const rank of versionsOfMessage(envelopes, known.scanned))
      for (const name of fairness.classesOfMessage(known.scanned).filter(isStrong))
        known.byRank(rank).add(name);
  return known.byRank;
};

/**
 * Returns the fairness classes that name a rank which a step vacates. A weakly fair class matters
 * only if its message is in flight.
 */
export const vacatedClasses = (
  tables: Tables,
  from: readonly number[],
  to: readonly number[],
): readonly string[] => {
  const { versions, cells, envelopes, fairness } = tables;
  const vacated = versions?.ranksVacatedBy(from, to) ?? [];
  if (vacated.length === 0) return [];

  const inFlight = cells
    .flatMap((table, node) => Array.from(table.messagesOf(from[node]!)))
    .filter((message) =>
      versionsOfMessage(envelopes, message).some((rank) => vacated.includes(rank)),
    );
  const strong = strongClassesOf(tables);
  return [
    ...inFlight.flatMap((envelope) => fairness.classesOfMessage(envelope)),
    ...vacated.flatMap((rank) => [...strong(rank)]),
  ];
};
