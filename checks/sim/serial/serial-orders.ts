/**
 * The oracle of `w.races`, which is final-state serializability (Papadimitriou, JACM 1979) with
 * requests as the transactions: a run must end with the statuses and rows of some serial order. A
 * request that was refused with a conflict may be left out of the order, like an aborted
 * transaction. The application is its own specification, as in Line-Up (Burckhardt et al., 2010).
 */
import { isDeepStrictEqual } from "node:util";
import { range } from "../../base/collections.ts";
import { counted, listed, truncated } from "../../base/text.ts";
import type { RaceTrial } from "../kernel/trial.ts";
import { columnValuesOf, type FlatRow, flattenRows } from "./cells.ts";
import { findPairConflicts, type PairConflicts } from "./conflicts.ts";
import { type RowDifference, rowDifferences } from "./difference.ts";
import {
  findGenerated,
  type GeneratedColumns,
  type MaskedRow,
  maskRows,
  type RowsAfter,
} from "./generated.ts";
import { canonicalRowKeys } from "./renaming.ts";
import { isIndefinite, type RaceReply, type TrialOutcome } from "./sender.ts";
import { clusterTimes, findUnsteadyColumns, type RunClock } from "./times.ts";
import { type RaceSettings, trialText } from "./trials.ts";

const MAX_LINES = 8;

/** The repeated runs of one serial order. `order` lists the requests by their index in the pair. */
export interface SerialRuns {
  readonly order: readonly number[];
  readonly outcomes: readonly TrialOutcome[];
}

export interface RaceViolation {
  readonly sentence: string;
  /** The serial order that differs least. */
  readonly nearest: string;
  readonly differences: readonly string[];
  /** The tables that differ from that order. */
  readonly tables: readonly string[];
}

/** The result of one run after some of its requests, whose indices are the keys of `replies`. */
interface Ending extends RowsAfter {
  readonly replies: ReadonlyMap<number, RaceReply>;
  readonly clock: RunClock;
}

const statusText = ({ status }: RaceReply): string => (status === 0 ? "no reply" : `${status}`);

const formOf = (rows: readonly MaskedRow[]): string => canonicalRowKeys(rows).toSorted().join("\n");

export class SerialOrders {
  /** Why these serial runs are no basis for a verdict; null if they are. */
  readonly doubt: string | null;
  /** The columns with values that are not compared, and those with ids that are renamed. */
  readonly ignored = new Set<string>();
  readonly renamed = new Set<string>();
  /** The statuses of each order, such as `201 then 409`. */
  readonly statuses: readonly string[];
  readonly hasEffect: boolean;
  /** The requests that no serial order answers with a status below 400. */
  readonly refused: readonly string[];
  /** Null for a retry, which has only one serial order. */
  readonly conflicts: PairConflicts | null;
  readonly #trial: RaceTrial;
  readonly #names: readonly string[];
  readonly #isRetry: boolean;
  readonly #settings: RaceSettings;
  readonly #guesses: readonly GeneratedColumns[];
  /** The likeliest guess at which columns hold generated values. Reports of differences use it. */
  readonly #generated: GeneratedColumns;
  /** The columns whose times are not even roughly compared. */
  readonly #unsteady: ReadonlySet<string>;
  /** The replies and rows after each serial order, and after each prefix of one. */
  readonly #endings: readonly Ending[];

  constructor(trial: RaceTrial, settings: RaceSettings, serial: readonly SerialRuns[]) {
    const { kind, names } = trial;
    this.#trial = trial;
    this.#names = names;
    this.#isRetry = kind === "retry";
    this.#settings = settings;

    const repeats = range(names.length + 1)
      .toReversed()
      .flatMap((length) =>
        serial.map(({ order, outcomes }) =>
          outcomes.map((run) => this.#endingOf(run, order.slice(0, length), run.states[length]!)),
        ),
      );
    this.#guesses = findGenerated(repeats, serial[0]!.outcomes[0]!.keys);
    this.#generated = this.#guesses[0]!;
    const mask = (ending: Ending) => ({ ...ending, rows: maskRows(ending, this.#generated) });
    this.#unsteady = new Set(repeats.flatMap((runs) => findUnsteadyColumns(runs.map(mask))));
    this.#endings = repeats.map(([first]) => first!);
    for (const { cells } of this.#endings.flatMap((ending) => mask(ending).rows))
      for (const { column, id, isIgnored } of cells)
        if (isIgnored) this.ignored.add(column);
        else if (id !== undefined) this.renamed.add(column);

    const statements = serial.map(({ outcomes }) => outcomes[0]!.statements);
    this.conflicts = serial.length > 1 ? findPairConflicts(names, statements) : null;

    const calls = serial.flatMap(callsOf);
    this.hasEffect = calls.some(({ hasEffect }) => hasEffect);
    this.refused = names.filter((_, index) =>
      calls.every(({ at, reply }) => at !== index || reply.status >= 400),
    );
    this.statuses = [
      ...new Set(serial.map(({ outcomes }) => outcomes[0]!.replies.map(statusText).join(" then "))),
    ];
    this.doubt = this.#findFailing(calls) ?? this.#findUnexplained(repeats);
  }

  /** Returns null if some serial order explains an outcome. */
  violationIn(outcome: TrialOutcome): RaceViolation | null {
    const { replies, states, hadFault } = outcome;
    const all = range(replies.length);
    const mayBeLeftOut = (reply: RaceReply): boolean =>
      this.#isRetry
        ? hadFault && reply.status === 0
        : this.#settings.conflicts.includes(reply.status) || (hadFault && isIndefinite(reply));
    const isCompared = (at: number): boolean =>
      !this.#isRetry && !(hadFault && isIndefinite(replies[at]!));

    const actual = this.#endingOf(outcome, all, states.at(-1)!);
    const misses = [];
    for (const serial of this.#endings) {
      if (!all.every((at) => serial.replies.has(at) || mayBeLeftOut(replies[at]!))) continue;
      const miss = this.#compare(actual, serial, [...serial.replies.keys()].filter(isCompared));
      if (miss.lines.length === 0) return null;
      misses.push({ ...miss, serial });
    }

    const { serial, rows, lines } = misses.toSorted(
      (a, b) => a.rows.length - b.rows.length || a.lines.length - b.lines.length,
    )[0]!;
    const refusals = all
      .filter((at) => !serial.replies.has(at) && !isIndefinite(replies[at]!))
      .map(
        (at) =>
          `${this.#names[at]} got ${statusText(replies[at]!)}, so it should have had no effect`,
      );
    const excess = lines.length - MAX_LINES;
    const shown =
      excess > 1
        ? [...lines.slice(0, MAX_LINES), `and ${counted(excess, "other difference")}`]
        : lines;
    return {
      sentence: this.#sentenceOf(
        replies,
        rows,
        misses.map((miss) => miss.rows),
      ),
      nearest: this.#orderText(serial),
      tables: [...new Set(rows.map(({ table }) => table))],
      differences: [...shown, ...refusals],
    };
  }

  /** The tables that differ if the request with the index `at`, sent alone, is given more time. */
  lateTablesIn(patient: TrialOutcome, at: number): readonly string[] {
    const alone = this.#endings.find(({ replies }) => replies.size === 1 && replies.has(at))!;
    const later = this.#endingOf(patient, [at], patient.states[1]!);
    return this.#compare(later, alone, []).rows.map(({ table }) => table);
  }

  /** @param all the differences from each serial order. */
  #sentenceOf(
    replies: readonly RaceReply[],
    nearest: readonly RowDifference[],
    all: readonly (readonly RowDifference[])[],
  ): string {
    const phrases = [
      ...new Set(nearest.filter(({ table }) => !isReply(table)).map(({ phrase }) => phrase)),
    ];
    // A fact that some serial order shares is wrong only in combination with the others.
    const unique = phrases.filter((text) =>
      all.every((rows) => rows.some(({ phrase }) => phrase === text)),
    );
    const combined = [...new Set(all.flatMap((rows) => rows[0]?.phrase ?? []))];
    const bodies = nearest.length > 0 ? " with these bodies" : "";
    const result =
      phrases.length > 0
        ? `left ${unique.length > 0 ? listed(unique.slice(0, 2)) : combined.join(" together with ")}`
        : `got ${listed(replies.map(statusText))}${bodies}`;
    const hasSerialStatuses = this.#endings.some((serial) =>
      replies.every(({ status }, at) => serial.replies.get(at)?.status === status),
    );
    const tables = nearest.length === 0 && hasSerialStatuses ? " with these rows" : "";
    const norm = this.#isRetry ? "a single request does not" : "no serial order does";
    return `${trialText(this.#trial)} ${result}${tables}, which ${norm}`;
  }

  #orderText({ replies }: Ending): string {
    const names = [...replies.keys()].map((at) => this.#names[at]);
    return names.length === 1 ? `${names[0]} alone` : names.join(", then ") || "no request";
  }

  /** With the option `bodies`, each body counts as a row, so that its ids are renamed too. */
  #endingOf(run: TrialOutcome, order: readonly number[], rows: readonly FlatRow[]): Ending {
    const { bodies, ignore } = this.#settings;
    const replies = new Map(order.map((at, position) => [at, run.replies[position]!]));
    const bodyRows = (bodies ? [...replies] : []).flatMap(([at, { body }]) =>
      flattenRows([[this.#names[at]!, [{ body }]]], ignore).map((row) => ({
        ...row,
        table: replyTable(at),
      })),
    );
    const before = columnValuesOf(run.states[0]!);
    return { replies, rows: [...rows, ...bodyRows], before, clock: run.clock };
  }

  /** @param compared the indices of the requests whose replies count. */
  #compare(actual: Ending, serial: Ending, compared: readonly number[]) {
    const statuses = compared.flatMap((at) => {
      const [got, due] = [actual, serial].map(({ replies }) => statusText(replies.get(at)!));
      return got === due ? [] : [`${this.#names[at]} got ${got} instead of ${due}`];
    });

    const counts = ({ table }: FlatRow) =>
      !isReply(table) || compared.map(replyTable).includes(table);
    const hasSameStart = isDeepStrictEqual(actual.before, serial.before);
    const maskBoth = (generated: GeneratedColumns) => {
      const masked = [actual, serial].map((ending) => ({
        ...ending,
        rows: maskRows(ending, generated, hasSameStart).filter(counts),
      }));
      return clusterTimes(masked, this.#unsteady) as [readonly MaskedRow[], readonly MaskedRow[]];
    };
    // Rows that agree without renaming need no guess at which columns hold the ids of sequences.
    const literal = { ...this.#generated, sequences: new Map() };
    const rows = [literal, ...this.#guesses].some(
      (guess) => new Set(maskBoth(guess).map(formOf)).size === 1,
    )
      ? []
      : rowDifferences(...maskBoth(this.#generated), this.#generated);
    return { rows, lines: [...rows.map(({ line }) => line), ...statuses] };
  }

  /**
   * Describes a request that fails in every serial order; null if there is none. A refusal that
   * writes, such as a failed login that is counted, can race, and so is not taken as a failure.
   */
  #findFailing(calls: ReturnType<typeof callsOf>): string | null {
    for (const [at, name] of this.#names.entries()) {
      const own = calls.filter((call) => call.at === at);
      const works = own.some(
        ({ reply, hasEffect }) =>
          !isIndefinite(reply) && (reply.status < 400 || (hasEffect && reply.status !== 404)),
      );
      if (works) continue;
      const { reply } = own[0]!;
      const body = reply.body ? ` ${truncated(JSON.stringify(reply.body), 200)}` : "";
      return `${name} fails in every serial order, with ${statusText(reply)}${body}`;
    }
    return null;
  }

  #findUnexplained(repeats: readonly (readonly Ending[])[]): string | null {
    for (const [first, ...others] of repeats)
      for (const other of others) {
        const { lines, rows } = this.#compare(other, first!, [...first!.replies.keys()]);
        const advice = rows.length > 0 ? "; the option `ignore` leaves out a table or column" : "";
        if (lines.length > 0)
          return `two runs of one serial order (${this.#orderText(first!)}) differ: ${lines[0]}${advice}`;
      }
    return null;
  }
}

const replyTable = (at: number): string => `reply #${at + 1}`;
const isReply = (table: string): boolean => table.startsWith("reply #");

const callsOf = ({ order, outcomes }: SerialRuns) => {
  const { replies, states } = outcomes[0]!;
  return order.map((at, position) => ({
    at,
    reply: replies[position]!,
    hasEffect: JSON.stringify(states[position]) !== JSON.stringify(states[position + 1]),
  }));
};
