/**
 * The oracle of `w.races`, which is final-state serializability (Papadimitriou, JACM 1979) with
 * requests as the transactions: a run must end with the statuses and rows of some serial order. A
 * request that was refused with a conflict may be left out of the order, like an aborted
 * transaction. The application is its own specification, as in Line-Up (Burckhardt et al., 2010).
 */
import { isDeepStrictEqual } from "node:util";
import { range } from "../../base/collections.ts";
import { counted, listed } from "../../base/text.ts";
import type { RaceTrial } from "../kernel/trial.ts";
import { raceAdvice } from "./advice.ts";
import type { BackgroundWork } from "./background.ts";
import { CacheComparison, findReaders, type CacheReaders } from "./caches.ts";
import { changedRows, columnValuesOf, type FlatRow, isPartOf } from "./cells.ts";
import { findPairConflicts, type PairConflicts } from "./conflicts.ts";
import { type RowDifference, rowDifferences } from "./difference.ts";
import { findEmbeddedIds, findOverwrittenColumns } from "./embedded-ids.ts";
import { type FurtherComparison, withRedisDetails } from "./further-comparisons.ts";
import {
  findGenerated,
  type GeneratedColumns,
  type MaskedRow,
  maskRows,
  type RowsAfter,
} from "./generated.ts";
import { findUnpredictable, type Omission } from "./omissions.ts";
import { type RedisPart, RedisUsage } from "./redis-rows.ts";
import {
  alwaysRefusedAmong,
  areAllRedirected,
  areAllTurnedAway,
  findFailingRequest,
  type SerialCall,
} from "./refusals.ts";
import { haveSameForm } from "./renaming.ts";
import {
  differingSegments,
  effectiveStatus,
  isIndefinite,
  isReply,
  isSoftRefusal,
  type RaceReply,
  raceReplyText,
  replyKey,
  replyRows,
  replyTable,
} from "./replies.ts";
import type { TrialOutcome } from "./sender.ts";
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
  /** If only outside calls or Redis keys differ from some serial order, their names. */
  readonly ignorable?: readonly string[];
  /** The tables that differ from that order. */
  readonly tables: readonly string[];
  /** Whether the run agrees with a serial order in everything but the entries of its caches. */
  readonly isStale: boolean;
}

/** How a run differs from one serial order. */
interface Miss {
  readonly serial: Ending;
  readonly rows: readonly RowDifference[];
  readonly lines: readonly string[];
}

/** The result of one run after some of its requests, whose indices are the keys of `replies`. */
interface Ending extends RowsAfter {
  readonly replies: ReadonlyMap<number, RaceReply>;
  readonly clock: RunClock;
  readonly readKeys: readonly string[];
  readonly hadFault: boolean;
}

export class SerialOrders {
  /** Why these serial runs are no basis for a verdict; null if they are. */
  readonly doubt: string | null;
  /** The columns with values that are not compared, and those with ids that are renamed. */
  readonly ignored = new Map<string, Omission>();
  readonly renamed = new Set<string>();
  /** The tables of Redis that some run has been allowed to leave incomplete. */
  readonly cached = new Set<string>();
  /** The statuses of each order, such as `201 then 409`. */
  readonly statuses: readonly string[];
  readonly hasEffect: boolean;
  /** Whether all requests are refused in a way that tests nothing. */
  readonly isTurnedAway: boolean;
  /** The requests, if all of them are redirected in every serial order; otherwise empty. */
  readonly redirected: readonly string[];
  readonly background: BackgroundWork;
  /** The requests that every serial order refuses. */
  readonly refused: readonly string[];
  /** The requests that only fill a cache. */
  readonly readers: readonly string[];
  /** Null for a retry, which has only one serial order. */
  readonly conflicts: PairConflicts | null;
  readonly #trial: RaceTrial;
  readonly #names: readonly string[];
  readonly #isRetry: boolean;
  readonly #settings: RaceSettings;
  readonly #further: FurtherComparison | undefined;
  readonly #guesses: readonly GeneratedColumns[];
  /** The likeliest guess at which columns hold generated values. Reports of differences use it. */
  readonly #generated: GeneratedColumns;
  /** The columns whose timestamps depend on more than the clock, and so are not compared at all. */
  readonly #unsteady: ReadonlySet<string>;
  /** The replies and rows after each serial order, and after each prefix of one. */
  readonly #endings: readonly Ending[];
  readonly #redis: RedisUsage;
  readonly #overwritten: ReadonlySet<string>;
  readonly #readers: CacheReaders;
  /** The tables and columns that some comparison has taken for caches. */
  readonly #caches = new Set<string>();
  /** The tables and columns that are left out because they vary without any race. */
  readonly #varying = new Set<string>();
  /** For each request, the random segments in the target of its redirect. */
  readonly #randomSegments: number[][];
  #dependsOnIds = false;
  #withLargeIds: readonly Ending[] | null = null;

  /** @param isLate whether the rows are those after late work. */
  constructor(
    trial: RaceTrial,
    settings: RaceSettings,
    serial: readonly SerialRuns[],
    background: BackgroundWork,
    isLate = false,
    further?: FurtherComparison,
  ) {
    const { kind, names } = trial;
    this.#trial = trial;
    this.#names = names;
    this.#isRetry = kind === "retry";
    this.#settings = settings;
    this.#further = further;
    this.background = background;

    const calls = serial.flatMap((runs) => this.#callsOf(runs));
    this.#redis = new RedisUsage(calls, this.#isRetry);
    this.#overwritten = findOverwrittenColumns(calls);
    this.#readers = findReaders(calls);
    this.readers = this.#readers.names;
    this.#randomSegments = names.map(() => []);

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
    this.#leaveOutVarying(repeats, isLate);
    const unexplained = this.#findUnexplained(repeats);
    this.#endings = unexplained === null ? repeats.map(([first]) => first!) : repeats.flat();
    for (const { cells } of this.#endings.flatMap((ending) => mask(ending).rows))
      for (const { column, id, isIgnored } of cells)
        if (isIgnored && !this.ignored.has(column)) this.ignored.set(column, "generated");
        else if (id !== undefined) this.renamed.add(column);
    for (const column of findUnpredictable(calls, this.#generated, this.#unsteady))
      if (![...this.ignored].some(([part, why]) => why !== "generated" && isPartOf(column, part)))
        this.ignored.set(column, "unknown");

    const statements = serial.map(({ outcomes }) => outcomes[0]!.statements);
    this.conflicts = serial.length > 1 ? findPairConflicts(names, statements) : null;

    this.hasEffect =
      background.wait > 0 ||
      calls.some(({ before, after }) =>
        changedRows(before, after).some(
          ({ origin, table }) => !origin || !(this.ignored.has(table) || this.#caches.has(table)),
        ),
      );
    this.refused = alwaysRefusedAmong(calls);
    this.redirected = areAllRedirected(calls) ? names : [];
    this.isTurnedAway = areAllTurnedAway(calls, background.wait > 0 || background.endless.size > 0);
    this.statuses = [
      ...new Set(
        serial.map(({ outcomes }) => outcomes[0]!.replies.map(raceReplyText).join(" then ")),
      ),
    ];
    this.doubt = findFailingRequest(calls) ?? unexplained;
  }

  /** Whether a comparison has guessed which numbers are ids, which `learnLargeIds` must settle. */
  get needsLargeIds(): boolean {
    return this.#dependsOnIds && this.#withLargeIds === null;
  }

  /**
   * Records serial runs whose sequences have skipped values. A number that stays small in these
   * runs is not an id from a sequence.
   */
  learnLargeIds(serial: readonly SerialRuns[]): void {
    this.#withLargeIds = serial.flatMap(({ order, outcomes }) =>
      outcomes.flatMap((run) => run.states.map((rows) => this.#endingOf(run, order, rows))),
    );
  }

  /** Returns null if some serial order explains an outcome. */
  violationIn(outcome: TrialOutcome): RaceViolation | null {
    const { replies, states, hadFault } = outcome;
    const all = range(replies.length);
    const isOpen = (reply: RaceReply) => hadFault && (isIndefinite(reply) || isSoftRefusal(reply));
    const isConflict = (reply: RaceReply): boolean =>
      [reply.status, effectiveStatus(reply)].some((code) =>
        this.#settings.conflicts.includes(code),
      );
    const mayBeLeftOut = (reply: RaceReply): boolean =>
      this.#isRetry ? hadFault && reply.status === 0 : isConflict(reply) || isOpen(reply);
    const isCompared = (at: number): boolean => !this.#isRetry && !isOpen(replies[at]!);

    const actual = this.#endingOf(outcome, all, states.at(-1)!);
    const net = { ...actual, rows: actual.rows.filter(({ isUndone }) => !isUndone) };
    const misses: Miss[] = [];
    const matches: Ending[] = [];
    for (const serial of this.#endings) {
      if (!all.every((at) => serial.replies.has(at) || mayBeLeftOut(replies[at]!))) continue;
      const compared = [...serial.replies.keys()].filter(isCompared);
      const miss = this.#compare(actual, serial, compared);
      const hasUndone = net.rows.length < actual.rows.length;
      const netSerial = { ...serial, rows: serial.rows.filter(({ isUndone }) => !isUndone) };
      if (miss.lines.length === 0) matches.push(serial);
      else if (hasUndone && this.#compare(net, netSerial, compared).lines.length === 0)
        matches.push(netSerial);
      else misses.push({ ...miss, serial });
      if (matches.length > 0 && this.#cachesIn(actual, matches).length === 0) break;
    }
    if (matches.length === 0) return this.#violationOf(replies, misses, false);

    this.#checkNamedTallies(actual, matches[0]!);
    const cached = this.#cachesIn(actual, matches);
    if (cached.length === 0) return null;

    for (const table of cached) this.cached.add(table);
    const stale = this.#compareCaches(actual, matches, outcome.afterReadBack);
    return stale === null ? null : this.#violationOf(replies, [stale], true);
  }

  #violationOf(replies: readonly RaceReply[], misses: Miss[], isStale: boolean): RaceViolation {
    misses.sort((a, b) => a.rows.length - b.rows.length || a.lines.length - b.lines.length);
    const { serial, rows, lines } = misses[0]!;
    const refusals = range(replies.length)
      .filter((at) => !serial.replies.has(at) && !isIndefinite(replies[at]!))
      .map(
        (at) =>
          `${this.#names[at]} got ${raceReplyText(replies[at]!)}, so it should have had no effect`,
      );
    const excess = lines.length - MAX_LINES;
    const shown =
      excess > 1
        ? [...lines.slice(0, MAX_LINES), `and ${counted(excess, "other difference")}`]
        : lines;
    const { advice, ignorable } = raceAdvice(replies, misses);
    return {
      sentence: this.#sentenceOf(
        replies,
        rows,
        misses.map((miss) => miss.rows),
      ),
      nearest: this.#orderText(serial),
      tables: [...new Set(rows.map(({ table }) => table))],
      differences: [...shown, ...refusals, ...advice],
      ignorable,
      isStale,
    };
  }

  /**
   * Leaves open each key that only its name marks as a tally, unless some serial order leaves the
   * same value in it. A counter `views` that a retry increments twice may be a bug.
   */
  #checkNamedTallies(actual: Ending, match: Ending): void {
    for (const { table, role } of actual.hadFault ? [] : this.#redisParts(actual, match)) {
      const agrees = (serial: Ending): boolean =>
        this.#compare(actual, serial, [], table).rows.every((row) => row.table !== table);
      const isComplete = ({ replies }: Ending): boolean => replies.size === this.#names.length;
      if (role === "named-tally" && ![match, ...this.#endings.filter(isComplete)].some(agrees))
        this.ignored.set(table, "unknown");
    }
  }

  /** The tables of a run that are caches. After a fault, Redis is not compared. */
  #cachesIn(actual: Ending, matches: readonly Ending[]): readonly string[] {
    return matches
      .flatMap((serial) => (actual.hadFault ? [] : this.#redisParts(actual, serial)))
      .flatMap(({ table, role }) => (role === "cache" && !this.#varying.has(table) ? table : []));
  }

  /** @param matches the serial orders that explain all of a run but its caches. */
  #compareCaches(
    actual: Ending,
    matches: readonly Ending[],
    afterReadBack: TrialOutcome["afterReadBack"],
  ): Miss | null {
    const caches = this.#cacheComparison(actual, matches);
    const { stale, undecided } = caches.judge({
      complete: this.#endings.filter(({ replies }) => replies.size === this.#names.length),
      hasExtraRequest: matches.every(({ replies }) => replies.size < actual.replies.size),
      isRetry: this.#isRetry,
      quiet: this.#settings.quiet,
      afterReadBack: afterReadBack && { ...afterReadBack, versioned: this.#readers.versioned },
    });
    for (const table of undecided) this.ignored.set(table, "unknown");
    return stale && { ...stale, lines: stale.rows.map(({ line }) => line) };
  }

  #cacheComparison(actual: Ending, matches: readonly Ending[]): CacheComparison<Ending> {
    return new CacheComparison(actual, matches, {
      tables: this.#cachesIn(actual, matches),
      generated: this.#generated,
      unsteady: this.#unsteady,
      agree: (own, serial, table) => this.#compare(own, serial, [], table).rows.length === 0,
    });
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
    // A value that some serial order also leaves is wrong only in combination with the other
    // values.
    const unique = phrases.filter((text) =>
      all.every((rows) => rows.some(({ phrase }) => phrase === text)),
    );
    const combined = [...new Set(all.flatMap((rows) => rows[0]?.phrase ?? []))];
    const bodies = nearest.length > 0 ? " with these bodies" : "";
    const result =
      phrases.length > 0
        ? `left ${unique.length > 0 ? listed(unique.slice(0, 2)) : combined.join(" together with ")}`
        : `got ${listed(replies.map(raceReplyText))}${bodies}`;
    const hasSerialStatuses = this.#endings.some((serial) =>
      replies.every(
        (reply, at) =>
          serial.replies.has(at) && replyKey(serial.replies.get(at)!) === replyKey(reply),
      ),
    );
    const tables = nearest.length === 0 && hasSerialStatuses ? " with these rows" : "";
    const norm = this.#isRetry ? "a single request does not" : "no serial order does";
    return `${trialText(this.#trial)} ${result}${tables}, which ${norm}`;
  }

  #orderText({ replies }: Ending): string {
    const names = [...replies.keys()].map((at) => this.#names[at]);
    return names.length === 1 ? `${names[0]} alone` : names.join(", then ") || "no request";
  }

  /** If bodies are compared, each body counts as a row, so that its ids are renamed too. */
  #endingOf(run: TrialOutcome, order: readonly number[], rows: readonly FlatRow[]): Ending {
    const { ignore } = this.#settings;
    const bodies = this.#settings.bodies === true || this.#further === "bodies";
    const replies = new Map(order.map((at, position) => [at, run.replies[position]!]));
    const bodyRows = (bodies ? [...replies] : []).flatMap(([at, reply]) =>
      replyRows(this.#names[at]!, reply, ignore).map((row) => ({
        ...row,
        table: replyTable(at),
      })),
    );
    const before = columnValuesOf(run.states[0]!);
    const { clock, hadFault } = run;
    const own = this.background.withoutJobs(rows);
    const all = [...(this.#further === "redis" ? withRedisDetails(own, ignore) : own), ...bodyRows];
    return { replies, rows: all, before, clock, hadFault, readKeys: run.readKeys.flat() };
  }

  /**
   * @param compared the indices of the requests whose replies count.
   * @param asData a table of Redis that is compared like data, although it seems to be none.
   */
  #compare(actual: Ending, serial: Ending, compared: readonly number[], asData?: string) {
    const statuses = compared.flatMap((at) => {
      const got = actual.replies.get(at)!;
      const expected = serial.replies.get(at)!;
      const random = this.#randomSegments[at];
      if (replyKey(got, random) === replyKey(expected, random)) return [];
      return `${this.#names[at]} got ${raceReplyText(got)} instead of ${raceReplyText(expected)}`;
    });

    const incidental = this.#redisParts(actual, serial).filter(({ table }) => table !== asData);
    for (const { part, role } of incidental)
      if (role === "cache") this.#caches.add(part);
      else if (!this.ignored.has(part)) this.ignored.set(part, "tally");
    const omitted = [...this.#varying, ...incidental.map(({ part }) => part)];
    const omitsExternal = actual.hadFault && this.#further !== "fault";
    const select = (row: MaskedRow): MaskedRow | [] => {
      const { table, cells } = row;
      if (omitted.includes(table) || (isReply(table) && !compared.map(replyTable).includes(table)))
        return [];
      if (row.origin !== undefined && omitsExternal && !this.#isRepeatedCall(row, actual, serial))
        return [];

      const parts = omitted.filter((part) => part.startsWith(`${table}.`));
      return {
        ...row,
        cells: cells.filter(({ column }) => !parts.some((part) => isPartOf(column, part))),
      };
    };
    const hasSameStart = isDeepStrictEqual(actual.before, serial.before);
    const maskBoth = (generated: GeneratedColumns) => {
      const masked = [actual, serial].map((ending) => ({
        ...ending,
        rows: maskRows(ending, generated, hasSameStart).flatMap(select),
      }));
      return clusterTimes(masked, this.#unsteady) as [readonly MaskedRow[], readonly MaskedRow[]];
    };
    // Rows that agree without renaming need no guess at which columns hold the ids of sequences.
    const literal = maskBoth({ ...this.#generated, sequences: new Map() });
    const renamed = haveSameForm(literal) ? [] : this.#findRenaming(maskBoth);
    for (const column of renamed ?? []) this.renamed.add(column);
    if (renamed !== null) return { rows: [], lines: statuses };

    const inData = rowDifferences(...maskBoth(this.#generated), this.#generated);
    const rows = inData.length > 0 ? inData : rowDifferences(...literal, this.#generated);
    return { rows, lines: [...rows.map(({ line }) => line), ...statuses] };
  }

  /** Returns the columns with embedded ids if two runs agree up to renaming; otherwise null. */
  #findRenaming(
    maskBoth: (guess: GeneratedColumns) => [readonly MaskedRow[], readonly MaskedRow[]],
  ): readonly string[] | null {
    const fitting = this.#guesses.find((guess) => haveSameForm(maskBoth(guess)));
    if (fitting !== undefined) {
      // Equal calls can still be wrong: if the ids of rows are swapped, `order 1` is another order.
      const hasCalls = maskBoth(fitting)[0].some(({ origin }) => origin === "call");
      this.#dependsOnIds ||= hasCalls;
      if (!hasCalls || !this.#withLargeIds?.length) return [];
    }

    const renameWith = (guess: GeneratedColumns) => {
      const large = (this.#withLargeIds ?? []).flatMap((ending) => maskRows(ending, guess));
      return findEmbeddedIds(maskBoth(guess), large, this.#overwritten);
    };
    const certain = { ...this.#generated, sequences: this.#generated.certainSequences };
    const renamed = (fitting && renameWith(fitting)) ?? renameWith(certain);
    this.#dependsOnIds ||= renamed !== null;
    return renamed;
  }

  #redisParts(actual: Ending, serial: Ending): readonly RedisPart[] {
    const hasExtraRequest = this.#isRetry || serial.replies.size < actual.replies.size;
    return this.#redis.incidentalParts(actual.rows, serial.rows, actual.readKeys, hasExtraRequest);
  }

  /**
   * Whether a retry has called an endpoint more often than a single request does. No other external
   * row makes a race after a fault, since no transaction spans the database and the outside world.
   */
  #isRepeatedCall({ table, origin }: FlatRow, actual: Ending, serial: Ending): boolean {
    const countIn = ({ rows }: Ending): number => rows.filter((row) => row.table === table).length;
    return this.#isRetry && origin === "call" && countIn(actual) > Math.max(1, countIn(serial));
  }

  /**
   * Leaves out the parts of redirects, external rows and late work that differ between repeats, or never stop
   * changing. If only the contents of external rows vary, their number is still compared.
   */
  #leaveOutVarying(repeats: readonly (readonly Ending[])[], isLate: boolean): void {
    const { endless, imminent } = this.background;
    const origins = new Map(
      repeats.flat().flatMap(({ rows }) => rows.map((row) => [row.table, row.origin])),
    );
    const leaveOut = (part: string): void => {
      this.#varying.add(part);
      this.ignored.set(
        part,
        [...endless].some((table) => isPartOf(part, table)) ? "endless" : "unknown",
      );
    };
    for (const table of endless)
      if (isLate || (origins.get(table) && imminent.has(table))) leaveOut(table);

    for (const [first, ...others] of repeats)
      for (const other of others) {
        for (const [at, reply] of other.replies) {
          const random = reply.location ? differingSegments(reply, first!.replies.get(at)!) : [];
          this.#randomSegments[at]!.push(...random);
          if (random.length > 0) this.ignored.set(`${this.#names[at]}.location`, "generated");
        }

        const differing = () => this.#compare(other, first!, []).rows.map(({ table }) => table);
        for (const table of differing().filter((name) => origins.get(name)))
          leaveOut(`${table}.${origins.get(table) === "call" ? "body" : "value"}`);
        for (const table of differing()) if (isLate || origins.get(table)) leaveOut(table);
        for (const table of this.#cacheComparison(other, [first!]).conflictingTables())
          leaveOut(table);
      }
  }

  #callsOf({ order, outcomes }: SerialRuns): readonly SerialCall[] {
    const { replies, states, readKeys, statements } = outcomes[0]!;
    return order.map((at, position) => ({
      name: this.#names[at]!,
      reply: replies[position]!,
      before: this.background.withoutJobs(states[position]!),
      after: this.background.withoutJobs(states[position + 1]!),
      readKeys: readKeys[position]!,
      statements: statements[position] ?? [],
    }));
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
