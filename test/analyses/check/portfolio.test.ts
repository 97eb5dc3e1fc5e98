/** Tests how simulation and lemmas join a search: in a race, and for one short turn. */
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import type {
  InternalCheckOptions,
  PortfolioServices,
} from "../../../checks/analyses/check/options.ts";
import { Rival } from "../../../checks/analyses/check/portfolio/rival.ts";
import { TimedSearch } from "../../../checks/analyses/check/portfolio/timed-search.ts";
import { follow } from "../../../checks/analyses/simulate/follow.ts";
import { host } from "../../../checks/base/host/host.ts";
import { PropertyMonitor } from "../../../checks/engine/evaluation/property-monitor.ts";
import { withEarlyAnswer } from "../../../checks/reports/check/early-answer.ts";
import type { CheckReport } from "../../../checks/results/report.ts";
import type { Model } from "../../../models/language/protocol.ts";
import twoPhase from "../../reference/two-phase.ts";
import { scaledPortfolio } from "./scaled-portfolio.ts";

const bug = "commits-when-one-is-prepared";
const HOLDING = { parameters: { rms: 3 }, properties: ["consistent"] };
const FAILING = { ...HOLDING, bug };
const LARGE = { parameters: { rms: 10 }, reduce: false };
const shortTurnWork = { simulation: 10, lemmas: 1_000 };
const NO_PROBE = { probe: { seconds: 0, work: 0 }, opening: 0 };

const timeless = (report: CheckReport): CheckReport => ({ ...report, seconds: 0 });

const clock = { seconds: 0 };

/** Makes time slices end at the same points on every machine. */
const tickAtEachReading = (): void => {
  const now = vi.spyOn(host, "now").mockImplementation(() => (clock.seconds += 0.01));
  onTestFinished(() => now.mockRestore());
};

/** Stands for a process that has not ended when the check does. */
const neverEnding: PortfolioServices["checkBeside"] = ({ signal }) =>
  new Promise((resolve) => signal!.addEventListener("abort", () => resolve(null)));

describe("a race", () => {
  beforeEach(tickAtEachReading);
  const race = (options: InternalCheckOptions, tuning = {}, services: PortfolioServices = {}) =>
    check(twoPhase, { ...options, fastest: true, ...scaledPortfolio(tuning, services) });
  const LONG_FAILING = { ...FAILING, ...LARGE };

  it("gives a simulated counterexample that replays, and does not call it minimal", async () => {
    const { counterexample, fastest } = await race(LONG_FAILING, {}, { checkBeside: neverEnding });
    expect([counterexample!.minimal, fastest]).toEqual([false, ["simulation"]]);
    expect(follow(twoPhase, counterexample!.path!, LONG_FAILING).outcome).toBe("violates");
  });

  it.for([HOLDING, FAILING])("never makes a finished search wait: %o", async (options) => {
    const report = await race({ ...options, workers: 3 }, NO_PROBE, { checkBeside: neverEnding });
    const alone = await race({ ...options, method: "search" });
    expect(timeless(report)).toEqual(timeless(alone));
  });

  it("ends with the answer of one process while another still runs", async () => {
    const proof = await check(twoPhase, { ...HOLDING, method: "lemmas" });
    const checkBeside: PortfolioServices["checkBeside"] = async (options, isUrgent) =>
      isUrgent ? proof : neverEnding(options, isUrgent);
    const report = await race({ ...HOLDING, ...LARGE }, NO_PROBE, { checkBeside });
    expect(report).toMatchObject({ method: "lemmas", verdict: "holds-within-bounds" });
  });

  it.for([
    [1, 0, []],
    [2, Infinity, ["lemmas true"]],
    [2, 0, ["simulation false", "lemmas true"]],
  ] as const)(
    "with %i threads, and an opening of %d seconds, starts these processes, of which the favourite's is urgent",
    async ([workers, opening, expected]) => {
      const started: string[] = [];
      const checkBeside: PortfolioServices["checkBeside"] = (options, isUrgent) => {
        started.push(`${(options as InternalCheckOptions).request!.method} ${isUrgent}`);
        return neverEnding(options, isUrgent);
      };
      await race({ ...HOLDING, workers }, { ...NO_PROBE, opening }, { checkBeside });
      expect(started).toEqual(expected);
    },
  );

  it.for([{ goOn: true }, { counterexamples: 2 }, { maxDepth: 50 }])(
    "leaves %o to the search",
    async (options) => {
      expect((await race({ ...FAILING, ...options })).method).toBe("search");
    },
  );

  it("prefers a counterexample to a proof that contradicts it", async () => {
    const proof = await check(twoPhase, { ...HOLDING, method: "lemmas" });
    const violation = await race(LONG_FAILING);
    const checkBeside: PortfolioServices["checkBeside"] = async (options) =>
      (options as InternalCheckOptions).request!.method === "lemmas" ? proof : violation;
    const report = await race(LONG_FAILING, NO_PROBE, { checkBeside });
    expect(report).toMatchObject({ method: "simulation", verdict: "violated" });
  });

  it("keeps the search's counterexample if a proof arrives while that is being minimised", async () => {
    const proof = await check(twoPhase, { ...HOLDING, method: "lemmas" });
    const searches = vi.spyOn(TimedSearch.prototype, "run");
    let answer = (): void => {};
    const checkBeside = () =>
      new Promise<CheckReport>((resolve) => (answer = () => resolve(proof)));
    const found = vi.spyOn(PropertyMonitor.prototype, "hasSeenEnough", "get");
    onTestFinished(() => void vi.restoreAllMocks());
    const onSlice = async () => (found.mock.results.at(-1)?.value === true ? answer() : undefined);

    const options = { ...FAILING, reduce: false, onSlice };
    const report = await race(options, { methods: ["lemmas"] }, { checkBeside });
    expect((searches.mock.contexts[0] as TimedSearch).end.signal.aborted).toBe(true);
    expect(report).toMatchObject({ method: "search", verdict: "violated" });
  });

  it("finds the same counterexample after simulation has moved to another process", async () => {
    const tuning = { methods: ["simulation"], ...NO_PROBE };
    const checkBeside = vi.fn((beside: InternalCheckOptions) => check(twoPhase, beside));
    const moved = await race(LONG_FAILING, tuning, { checkBeside });
    expect([moved.method, checkBeside.mock.calls.length]).toEqual(["simulation", 1]);
    expect(timeless(moved)).toEqual(timeless(await race(LONG_FAILING, tuning)));
  });

  it("takes a rival back if its process fails", async () => {
    const tuning = { methods: ["simulation"], ...NO_PROBE };
    const report = await race(LONG_FAILING, tuning, { checkBeside: async () => null });
    expect(report.method).toBe("simulation");
  });

  it("gives a rival that is not the favourite a small share of the time", async () => {
    const searches = vi.spyOn(TimedSearch.prototype, "run");
    const turns = vi.spyOn(Rival.prototype, "runWhile");
    onTestFinished(() => void vi.restoreAllMocks());
    const abort = new AbortController();
    let share = 0;
    let previous = 0;
    const onSlice = async (): Promise<void> => {
      const { seconds } = searches.mock.contexts[0] as TimedSearch;
      // This runs before the rival's turn, so the rival has had its share of the previous total.
      if (previous >= 20) {
        share = (turns.mock.contexts[0] as Rival).seconds / previous;
        abort.abort();
      }
      previous = seconds;
    };
    const options = {
      ...HOLDING,
      ...LARGE,
      signal: abort.signal,
      onProgress: () => void (clock.seconds += 10),
      onSlice,
    };
    await race(options, { methods: ["simulation"], ...NO_PROBE });
    expect(share).toBeGreaterThan(0.1);
    expect(share).toBeLessThan(0.25);
  });

  it.for([0, Infinity])(
    "has the same verdict at maxStates with a head start of %d seconds",
    async (headStart) => {
      const verdictOf = async (options: InternalCheckOptions) =>
        (await race({ ...options, maxStates: 3 }, { headStart })).verdict;
      expect(await verdictOf(HOLDING)).toBe("holds-within-bounds");
      expect(await verdictOf(FAILING)).toBe("violated");
    },
  );

  it("is not run if maxStates is small", async () => {
    const report = await check(twoPhase, { ...FAILING, fastest: true, maxStates: 3 });
    expect(report).toMatchObject({ method: "search", verdict: "budget-exceeded" });
  });

  it("aborts a rival whose phase cannot pause, and starts it again in a later turn", async () => {
    const searches = vi.spyOn(TimedSearch.prototype, "run");
    onTestFinished(() => searches.mockRestore());
    await race(HOLDING, { methods: [] });
    const search = searches.mock.contexts[0] as TimedSearch;
    const attempts = vi.spyOn(search, "check");

    const rival = new Rival("lemmas", search, Infinity);
    await rival.runWhile(() => rival.seconds === 0, 0);
    expect([attempts.mock.calls.length, rival.hasEnded]).toEqual([1, false]);
    await rival.runWhile(() => true);
    expect([attempts.mock.calls.length, rival.pass?.method]).toEqual([2, "lemmas"]);
  });

  it("is no pass if only a simulation has found nothing", async () => {
    const scaled = scaledPortfolio({ methods: ["simulation"], workPerState: 1 });
    const report = await check(twoPhase, { ...HOLDING, fastest: true, maxStates: 3, ...scaled });
    expect(report).toMatchObject({ method: "search", verdict: "budget-exceeded" });
  });
});

describe("a short turn", () => {
  beforeEach(tickAtEachReading);
  const checkWithTurn = async (options: InternalCheckOptions, afterAnswer = (): void => {}) => {
    const answers: CheckReport[] = [];
    const onAnswer = (answer: CheckReport): void => {
      answers.push(answer);
      afterAnswer();
    };
    // The search seems to have run for 100 seconds, which earns the rivals their whole turns at once.
    const onProgress = vi.fn().mockImplementationOnce(() => (clock.seconds += 100));
    const scaled = scaledPortfolio({ shortTurnWork }, { onAnswer });
    const all = { ...options, ...scaled, shortTurn: true, onProgress };
    return { report: await check(twoPhase, all), answers };
  };
  const CASES = [
    ["simulation", "violated", FAILING],
    ["lemmas", "holds-within-bounds", HOLDING],
  ] as const;

  it.for(CASES)(
    "shows the answer of %s once, and leaves a finished search as it is",
    async ([method, verdict, options]) => {
      const { report, answers } = await checkWithTurn(options);
      expect(answers).toMatchObject([{ method, verdict }]);
      expect(timeless(report)).toEqual(timeless(await check(twoPhase, options)));
    },
  );

  it.for(CASES)(
    "makes the answer of %s the verdict at a timeout",
    async ([method, verdict, options]) => {
      const large = { ...options, parameters: { rms: 6 }, timeout: 1_000 };
      const { report } = await checkWithTurn(large, () => (clock.seconds += 2_000));
      expect(report).toMatchObject({ method, verdict, stopped: null, answeredAfter: "time" });
    },
  );

  it.for(CASES)(
    "makes the answer of %s the verdict at the memory limit",
    async ([method, verdict, options]) => {
      const memory = vi.spyOn(process.memoryUsage, "rss").mockReturnValue(0);
      onTestFinished(() => memory.mockRestore());
      const large = { ...options, parameters: { rms: 6 }, maxMemory: 1_000 };
      const { report } = await checkWithTurn(large, () => memory.mockReturnValue(2 ** 40));
      expect(report).toMatchObject({ method, verdict, stopped: null, answeredAfter: "memory" });
    },
  );

  const interrupted = async (options: InternalCheckOptions) => {
    const abort = new AbortController();
    const large = { ...options, parameters: { rms: 6 }, signal: abort.signal };
    const { report } = await checkWithTurn(large, () => abort.abort());
    return { report, details: withEarlyAnswer({ subject: "", result: "" }, report).details };
  };

  it("makes a violation the verdict after an interrupt, with a trace that replays", async () => {
    const { report, details } = await interrupted(FAILING);
    expect(report).toMatchObject({
      verdict: "violated",
      answeredAfter: "interrupt",
      earlyAnswer: { method: "simulation", property: "consistent" },
    });
    const path = report.counterexample!.path!;
    expect(follow(twoPhase, path, { ...FAILING, parameters: { rms: 6 } }).outcome).toBe("violates");
    expect(details).toEqual([expect.stringContaining("The search was interrupted")]);
  });

  it("repeats a proof after an interrupt, which stays no verdict", async () => {
    const { report, details } = await interrupted(HOLDING);
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "interrupt" });
    expect(details).toEqual([expect.stringContaining("lemmas")]);
  });

  it("finds a bug that is not planted, and that the probe has missed", async () => {
    const { rules } = twoPhase.bugs[bug]!;
    const merged = Object.entries(twoPhase.rules).map(([role, own]) => [
      role,
      { ...own, ...(rules as Model["rules"])[role] },
    ]);
    const written = { ...twoPhase, rules: Object.fromEntries(merged), bugs: {} };
    const answers: CheckReport[] = [];
    const tuning = { ...NO_PROBE, opening: 1, shortTurnAfter: Infinity };
    const scaled = scaledPortfolio(tuning, { onAnswer: answers.push.bind(answers) });
    await check(written, { ...HOLDING, parameters: { rms: 7 }, shortTurn: true, ...scaled });
    expect(answers).toMatchObject([{ method: "simulation", verdict: "violated" }]);
  });

  it("is preceded by the probe, which starts no process", async () => {
    const answers: CheckReport[] = [];
    const checkBeside = vi.fn(neverEnding);
    const services = { checkBeside, onAnswer: answers.push.bind(answers) };
    const scaled = scaledPortfolio({ shortTurnAfter: Infinity }, services);
    await check(twoPhase, { ...FAILING, parameters: { rms: 6 }, shortTurn: true, ...scaled });
    expect(answers).toMatchObject([{ method: "simulation", verdict: "violated" }]);
    expect(checkBeside).not.toHaveBeenCalled();
  });

  it("does not wait for ever on one thread for a process that never ends", async () => {
    const scaled = scaledPortfolio({ methods: ["lemmas"] }, { checkBeside: neverEnding });
    const report = await check(twoPhase, { ...HOLDING, workers: 1, shortTurn: true, ...scaled });
    expect(report).toMatchObject({ method: "search", verdict: "holds-within-bounds" });
  });

  it.for([
    { scenario: "rms-3" },
    { bug },
    { ...FAILING, maxStates: 20 },
    { ...FAILING, method: "search" },
  ] as const)("is not taken with %o", async (options) => {
    expect((await checkWithTurn(options)).answers).toEqual([]);
  });
});
