/** A search with normalised versions, against the search with real ones. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { diagnose } from "../../../checks/analyses/check/diagnosis/diagnose.ts";
import type { InternalCheckOptions } from "../../../checks/analyses/check/options.ts";
import { boundsOf } from "../../../checks/reports/check/bounds-text.ts";
import { causeLines, scenarioSuggestions } from "../../../checks/reports/check/diagnosis-text.ts";
import { passRemedies } from "../../../checks/reports/check/pass-remedies.ts";
import type { CheckReport } from "../../../checks/results/report.ts";
import { replayTrace } from "../../../checks/semantics/traces/replay.ts";
import { always, alwaysStep, type Model } from "../../../models/language/protocol.ts";
import controller from "../../models/language/store-controller.ts";
import {
  aba,
  compareAndSwap,
  held,
  pipeline,
  PROPERTIES,
  remove,
  renewal,
  shortRenewal,
  type Variation,
  write,
} from "./loops.ts";
import { sampler } from "./sampler.ts";
import { watchedLoop } from "./watched-loop.ts";

const HOLDS = "holds-within-bounds";
const { ok, rests, neverRests, mayFail, grows, unrecorded } = PROPERTIES;
const two = { parameters: { clients: 2 } };

const checked = (model: Model, options: InternalCheckOptions = {}) =>
  check(model, { maxStates: 3000, ...options });
const normalised = (model: Model, options: InternalCheckOptions = {}) =>
  checked(model, { versions: "normalised", ...options });
const outcomeOf = ({ verdict, property, counterexample }: CheckReport) => ({
  verdict,
  property,
  length: counterexample?.length,
});
const reasonOf = ({ fallbacks }: CheckReport) =>
  fallbacks?.find(({ reduction }) => reduction === "versions")?.reason;
const replayed = (model: Model, report: CheckReport) =>
  replayTrace(model, {
    ...report,
    property: report.property!,
    counterexample: report.counterexample!,
  });
const writtenVersions = ({ counterexample }: CheckReport) =>
  counterexample!.steps
    .flatMap(({ sends }) => sends)
    .filter(({ tag }) => tag === "Written")
    .map(({ payload }) => Number(/"version":(\d+)/.exec(JSON.stringify(payload))?.[1]));

describe("a loop of writes", () => {
  it("holds on the short form, and its bounds say why the search ends", async () => {
    const model = shortRenewal(["lease"]);
    const report = await checked(model);

    expect(report).toMatchObject({ verdict: HOLDS, states: 5, normalisedVersions: true });
    expect(boundsOf(model, report)).toContainEqual(expect.stringContaining("versions normalised"));
    const remedies = passRemedies(model, report);
    expect(remedies).toContainEqual(["normalisation", expect.stringContaining("real version")]);
    expect(remedies.filter(([name]) => name === "versions")).toHaveLength(1);
  });

  it.each<[string, Variation, InternalCheckOptions?]>([
    ["two contenders", { scenario: two, properties: { ok, rests, grows } }],
    ["symmetry", { scenario: { ...two, symmetric: true }, properties: { ok, rests } }],
    ["stale reads", { scenario: { ...two, faults: { staleRead: { times: 1, behind: 1 } } } }],
    ["lost replies", { scenario: { faults: { lostReply: 2 } }, properties: { ok, rests } }],
    ["time", { scenario: { delay: 1 }, properties: { ok, rests } }],
    ["deletions", { renew: () => remove("lease") }],
    ["--reduce", { scenario: two }, { reduce: true }],
  ])("holds with %s", async (_, variation, options) => {
    const report = await checked(renewal(variation), { maxStates: 600, ...options });

    expect(report).toMatchObject({ verdict: HOLDS, normalisedVersions: true });
    expect(report.assumed?.map(({ kind }) => kind) ?? []).not.toContain("compared-versions");
  });

  it("finds a deep violation on the short form, as short as with real versions", async () => {
    const model = shortRenewal(["lease"], 50);
    const [real, report] = [await checked(model, { versions: "real" }), await checked(model)];

    expect(report).toMatchObject({ verdict: "violated", normalisedVersions: true });
    expect(outcomeOf(report)).toEqual(outcomeOf(real));
    expect(replayed(model, report).outcome).toBe("violates");
  });

  it("holds with listings and watches that break", async () => {
    const report = await checked(
      watchedLoop(() => false),
      { maxStates: 5000 },
    );

    expect(report.assumed).toBeUndefined();
    expect(report).toMatchObject({ verdict: HOLDS, normalisedVersions: true });
  });

  it("never lets a version come back, in either of two stores", async () => {
    expect(await checked(aba("version"))).toMatchObject({
      verdict: HOLDS,
      normalisedVersions: true,
    });
  });

  it.each<[string, Model]>([
    ["one client", renewal({ properties: { neverRests } })],
    [
      "two symmetric clients",
      renewal({ scenario: { ...two, symmetric: true }, properties: { neverRests } }),
    ],
    ["messages that take over each other's ranks", pipeline()],
  ])("has a lasso with real versions that replays, with %s", async (_, model) => {
    const report = await normalised(model);

    expect(report).toMatchObject({ verdict: "violated", normalisedVersions: true });
    expect(report.counterexample!.loop).toBeLessThan(report.counterexample!.length);
    expect(writtenVersions(report)).toEqual(writtenVersions(report).map((_, at) => 2 + at));
    expect(replayed(model, report)).toMatchObject({ outcome: "violates" });
  });

  it("shows a goal that is out of reach", async () => {
    const report = await normalised(renewal({ properties: { mayFail } }));

    expect(report).toMatchObject({ verdict: "violated", normalisedVersions: true });
    expect(report.counterexample!.trap!.goesOn).toContain("client.Renew");
  });
});

describe("the diagnosis of a search with normalised versions", () => {
  it("does not call it infinite because its versions grow", async () => {
    const model = renewal({ scenario: two });
    const options = { maxStates: 30 };
    const report = await diagnose(model, options, await normalised(model, options));

    expect(report).toMatchObject({ verdict: "budget-exceeded", normalisedVersions: true });
    expect(report.diagnosis).toMatchObject({ growth: [], isCutShort: false });
  });

  it("advises a higher limit if the search has ended before its first cycle", async () => {
    const model = renewal({});
    const options = { maxStates: 3 };
    const report = await diagnose(model, options, await check(model, options));

    expect(scenarioSuggestions(report, String)[0]?.text).toContain(
      "first allow the check more states",
    );
  });

  it("does not advise that if a counter grows too, and names the versions once", async () => {
    const keep: Variation["keep"] = (node, version) => ({ held: version, plain: node.plain + 1 });
    const model = renewal({ keep });
    const options = { maxStates: 30 };
    const report = await diagnose(model, options, await check(model, options));
    const cause = causeLines(report).join(" ").replaceAll(/\s+/g, " ");

    expect(cause).toContain("the counter client.plain");
    expect(cause.match(/the version of a key/g)).toHaveLength(1);
    expect(JSON.stringify(scenarioSuggestions(report, String))).not.toContain(
      "first allow the check",
    );
  });

  it("still finds what else grows", async () => {
    const keep: Variation["keep"] = (node, version) => ({ held: version, plain: node.plain + 1 });
    const model = renewal({ keep });
    const options = { maxStates: 30 };
    const { diagnosis } = await diagnose(model, options, await normalised(model, options));

    expect(diagnosis?.growth[0]?.parts.map(({ name }) => name)).toEqual(["client.plain"]);
  });
});

describe("a check that continues after a violation", () => {
  it("normalises versions to decide the other properties", async () => {
    const idle = always(held, ({ client }) => client[0] === 0);
    const { properties } = await checked(renewal({ properties: { idle, ok, rests } }), {
      goOn: true,
      maxStates: 100,
    });

    expect(properties.map(({ status }) => status)).toEqual(["violated", "holds", "holds"]);
  });
});

describe("a replay", () => {
  it("does not take a run for a cycle if larger versions would end it", async () => {
    const report = await normalised(renewal({ properties: { neverRests } }));
    const keep: Variation["keep"] = (_, version) => ({ held: version, ok: version < 50 });

    expect(replayed(renewal({ keep, properties: { neverRests } }), report).outcome).toBe("holds");
  });
});

describe("a finite search", () => {
  const limits = { Renew: 4 };
  const stale = { ...two, limits, faults: { staleRead: { times: 1, behind: 2 } } };
  const isNewer: Variation["keep"] = (node, version) => ({
    held: version,
    ok: version >= node.held,
  });

  it.each<[string, Model]>([
    ["a swap on a value that recurs", aba("value")],
    [
      "contenders",
      renewal({ scenario: { ...two, limits }, keep: isNewer, properties: { ok, grows } }),
    ],
    ["a stale read", renewal({ scenario: { ...stale, limits: { Renew: 5 } }, keep: isNewer })],
    [
      "a step back",
      renewal({ scenario: { ...stale, limits: { Renew: 5 } }, properties: { grows } }),
    ],
    [
      "a step back under symmetry",
      renewal({
        scenario: { ...stale, limits: { Renew: 5 }, symmetric: true },
        properties: { grows },
      }),
    ],
    ["listings and watches", controller],
  ])("has the same verdict and shortest trace with ranks, for %s", async (_, model) => {
    const real = await checked(model, { versions: "real", maxStates: 20_000 });
    const ranked = await normalised(model, { maxStates: 20_000 });

    expect(real.verdict).not.toBe("budget-exceeded");
    expect(ranked.normalisedVersions).toBe(true);
    expect(outcomeOf(ranked)).toEqual(outcomeOf(real));
    expect(ranked.counterexample?.steps).toEqual(real.counterexample?.steps);
  });

  it("keeps real versions, however many there are", async () => {
    const report = await checked(renewal({ scenario: { limits: { Renew: 400 } } }));

    expect(report).toMatchObject({ verdict: HOLDS, states: 1201 });
    expect(report.normalisedVersions).toBeUndefined();
  });
});

describe("a model that does more than compare versions", () => {
  const blind = () => write("lease", 1);

  it.each<[string, Variation, string]>([
    ["a threshold", { keep: (_, version) => ({ ok: version < 6 }) }, "depends on the number"],
    ["one number", { keep: (_, version) => ({ ok: version !== 23 }) }, "depends on the number"],
    ["a remainder", { keep: (_, version) => ({ ok: version % 7 !== 0 }) }, "depends on the number"],
    [
      "a distance",
      {
        keep: (node, version) => ({
          held: node.held || version,
          ok: node.held === 0 || version - node.held < 4,
        }),
      },
      "depends on the number",
    ],
    [
      "a plain field",
      { keep: (node, version) => ({ plain: version, ok: node.plain < 5 }) },
      "makes state.plain depend on the number of a version; keep a version in a field of the schema StoreVersion",
    ],
    [
      "a sum",
      {
        keep: (_, version) => ({ held: version + 1 }),
        properties: { low: always(held, ({ client }) => client[0]! < 6) },
      },
      "makes state.held depend",
    ],
    [
      "a constant",
      {
        renew: () => compareAndSwap("lease", 1, 1),
        keep: (node) => ({ ok: node.plain < 2, plain: node.plain + 1 }),
      },
      "CompareAndSwap.expected",
    ],
    [
      "an observed number",
      { properties: { low: always(held, ({ client }) => client[0]! < 6) } },
      "property low depends",
    ],
    [
      "an observed step",
      {
        renew: blind,
        scenario: two,
        properties: {
          near: alwaysStep(held, (before, after) =>
            before.client.every((one, at) => one === 0 || after.client[at]! - one < 4),
          ),
        },
      },
      "property near depends",
    ],
    [
      "a recorder",
      { recordsFrom: 5, properties: { unrecorded } },
      "history.client.Written depends",
    ],
    [
      "a version from the future",
      { start: 4, keep: (node, version) => ({ ok: version !== node.held }) },
      "no store has issued",
    ],
  ])("falls back, and finds the violation, for %s", async (_, variation, reason) => {
    const model = renewal({ renew: blind, ...variation });
    const report = await normalised(model);

    expect(reasonOf(report)).toContain(reason);
    expect(report.verdict).toBe("violated");
    expect(outcomeOf(report)).toEqual(outcomeOf(await checked(model, { versions: "real" })));
  });

  const compactsEvery = 1000;
  it.each<[string, Parameters<typeof sampler>[0]]>([
    ["one distance", ({ last }, version) => last === 0 || version - last !== 7],
    [
      "two distances",
      ({ earlier, last }, version) =>
        earlier === 0 || earlier === last || version - last <= last - earlier,
    ],
    ["a round named constant", (_, version) => version % compactsEvery !== 0],
  ])("gives no pass for %s", async (_, isFine) => {
    const report = await normalised(sampler(isFine), { maxStates: 100 });

    expect(reasonOf(report)).toContain("depends on the number");
    expect(report.verdict).not.toBe(HOLDS);
  });

  it("gives no pass if it compares the versions of two stores, but if it only keeps them", async () => {
    const compares = sampler(({ foreign }, version) => foreign === 0 || version < foreign);
    const report = await normalised(compares, { maxStates: 100 });

    expect(reasonOf(report)).toContain("reader.Found compares the versions of two stores");
    expect(report.verdict).toBe("budget-exceeded");
    expect(await normalised(sampler(({ last }, version) => last <= version))).toMatchObject({
      verdict: HOLDS,
      normalisedVersions: true,
    });
  });

  it("gives no pass for a literal with an exponent, as transpilers write 3000", async () => {
    const properties = { low: always(held, ({ client }) => client[0] !== 3e3) };
    const report = await normalised(renewal({ properties }), { maxStates: 100 });

    expect(reasonOf(report)).toContain("property low depends");
  });

  it("falls back for a joint step", async () => {
    const report = await normalised(watchedLoop((revision) => revision > 4));

    expect(reasonOf(report)).toContain("Audit depends");
    expect(report.verdict).toBe("violated");
  });

  it("keeps the states that `within` allows", async () => {
    const { kind: _, ...within } = always(held, ({ client }) => client[0]! < 40);
    const model = renewal({ scenario: { within } });
    const report = await normalised(model);

    expect(reasonOf(report)).toContain("within depends");
    expect(report.states).toBe((await checked(model, { versions: "real" })).states);
  });

  it("names the field that keeps a search from ending", async () => {
    const model = renewal({ renew: blind, keep: (_, version) => ({ plain: version }) });
    const report = await checked(model, { maxStates: 100 });

    expect(report.verdict).toBe("budget-exceeded");
    expect(reasonOf(report)).toMatch(/client\.Written makes state\.plain .* StoreVersion/);
  });

  it("names the remedy if the short form counts several keys apart", async () => {
    const report = await checked(shortRenewal(["a", "b"]), { maxStates: 100 });

    expect(report.verdict).toBe("budget-exceeded");
    expect(reasonOf(report)).toContain("stores: { store: { key, value } }");
  });
});
