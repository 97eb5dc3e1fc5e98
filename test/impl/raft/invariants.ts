/** Checks Raft's safety invariants (Raft thesis, figure 3.2) over the whole simulation so far. */
import type { Effects, Entry, Position } from "../../../impl/consensus/raft/values.ts";
import { InvariantViolation } from "../invariant-violation.ts";
import type { Host } from "./host.ts";

export class Invariants {
  readonly #leaders = new Map<number, number>();
  /** The global sequence of applied entries, each with the term of the first server to apply it. */
  readonly #applied: { readonly entry: string; readonly term: number }[] = [];

  /** The number of entries known to be committed. */
  get committed(): number {
    return this.#applied.length;
  }

  /** @param host the simulated server that has just handled an input and performed its I/O */
  check(
    host: Host,
    { records, later, committed, installed }: Effects,
    others: readonly Host[],
  ): void {
    if (committed.length > 0 || installed !== null) this.#checkApplied(host);
    if (records.length > 0 || later.length > 0)
      for (const { core } of others) checkLogMatching(host.core.log.entries, core.log.entries);
    if (host.core.phase === "leader") this.#checkLeader(host);
  }

  /** Checks Raft's State Machine Safety: no two servers apply different entries at one index. */
  #checkApplied({ site, core, applied }: Host): void {
    for (const [at, entry] of applied.entries()) {
      const known = this.#applied[at];
      if (known === undefined) this.#applied.push({ entry, term: core.term });
      else if (known.entry !== entry)
        throw new InvariantViolation(`${site} applies ${entry}, where ${known.entry} was applied`);
    }
  }

  /** Checks Raft's Election Safety and Leader Completeness. */
  #checkLeader({ site, core, applied }: Host): void {
    const other = this.#leaders.get(core.term);
    if (other !== undefined && other !== site)
      throw new InvariantViolation(`${other} and ${site} lead in term ${core.term}`);
    if (other === site) return;
    this.#leaders.set(core.term, site);
    const { snapshot, entries } = core.log;
    for (const [at, { entry, term }] of this.#applied.entries()) {
      const own = at < snapshot.index ? applied[at] : formatPosition(entries[at - snapshot.index]);
      if (term < core.term && !entry.startsWith(own ?? "nothing"))
        throw new InvariantViolation(`${site} leads in term ${core.term} without ${entry}`);
    }
  }
}

/** Checks Raft's Log Matching: two logs that share an entry are identical up to that entry. */
const checkLogMatching = (one: readonly Entry[], other: readonly Entry[]): void => {
  const [first, start] = [one[0]?.index ?? 0, other[0]?.index ?? 0];
  let isSame = false;
  for (let index = Math.min(one.length + first, other.length + start) - 1; ; index--) {
    const [mine, yours] = [one[index - first], other[index - start]];
    if (mine === undefined || yours === undefined) return;
    if (isSame && mine.term !== yours.term)
      throw new InvariantViolation(
        `logs differ at ${formatPosition(mine)}but match at a later index`,
      );
    isSame ||= mine.term === yours.term;
  }
};

const formatPosition = (entry: Position | undefined): string | undefined =>
  entry && `${entry.index}/${entry.term} `;
