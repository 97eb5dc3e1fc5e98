/** The isolation anomalies that were found, with their explanations. */
import type { HistoryCaveat } from "../../results/history-caveats.ts";
import {
  ANOMALIES,
  type AnomalyName,
  type Level,
  LEVELS,
  levelsAtLeast,
  strengthOf,
} from "../../results/levels.ts";
import type { Dependency } from "../../results/transactions-report.ts";

export interface TxnFinding {
  readonly name: AnomalyName;
  /** The numbers of the transactions involved, which `why` calls T1, T2 and so on. */
  readonly transactions: readonly number[];
  readonly why: readonly string[];
  readonly cycle?: readonly Dependency[];
  /**
   * The isolation levels that forbid this anomaly; absent if they follow from the anomaly's name.
   */
  readonly forbiddenBy?: readonly Level[];
}

export const forbiddenBy = (finding: TxnFinding): readonly Level[] => {
  const [weakest] = ANOMALIES[finding.name];
  return finding.forbiddenBy ?? levelsAtLeast(...strengthOf(weakest));
};

export const lostUpdate = (transactions: number[], read: string, wrote: string): TxnFinding => {
  const both = `T1 and T2 both read ${read}, and then both ${wrote} to it`;
  const why = [`${both}: one of them did not see what the other did`];
  return { name: "lost-update", transactions, why };
};

/**
 * Collects isolation anomalies. Of each kind, it keeps the example with the shortest explanation.
 */
export class TxnFindings {
  /** Hints that explain an anomaly. Whatever qualifies a pass is a caveat instead. */
  readonly notes: string[] = [];
  readonly #caveats = new Map<string, readonly [HistoryCaveat, readonly Level[]]>();
  readonly #briefest = new Map<AnomalyName, { finding: TxnFinding; length: number }>();

  add(finding: TxnFinding): void {
    const { length } = finding.why.join();
    if (length < (this.#briefest.get(finding.name)?.length ?? Infinity))
      this.#briefest.set(finding.name, { finding, length });
  }

  addAll(findings: Iterable<TxnFinding>): void {
    for (const finding of findings) this.add(finding);
  }

  /** Adds a caveat to the passing verdicts of the given isolation levels. */
  assume(caveat: HistoryCaveat, levels: readonly Level[] = LEVELS): void {
    this.#caveats.set(caveat.text, [caveat, levels]);
  }

  caveatsAt(level: Level): readonly HistoryCaveat[] {
    return [...this.#caveats.values()].flatMap(([caveat, levels]) =>
      levels.includes(level) ? [caveat] : [],
    );
  }

  has(name: AnomalyName): boolean {
    return this.#briefest.has(name);
  }

  excludes(level: Level): boolean {
    return this.all().some((finding) => forbiddenBy(finding).includes(level));
  }

  /** Returns one example of each kind of anomaly found, most severe first. */
  all(): readonly TxnFinding[] {
    const names = Object.keys(ANOMALIES) as AnomalyName[];
    return names.flatMap((name) => this.#briefest.get(name)?.finding ?? []);
  }
}
