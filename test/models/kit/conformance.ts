/** The tests that every model must pass, whatever its protocol. `describeModel` declares them. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import {
  replay,
  type CheckOptions,
  type CheckReport,
  type Json,
  type Trace,
} from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { fromJson } from "../../../checks/model/schema/json.ts";
import { toJsonRecord, toWholeJson } from "../../../checks/model/schema/to-json.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { cachedCheck } from "../../support/cached-check.ts";
import { IS_NIGHTLY, isInThisRun } from "../../support/tiers.ts";
import { type Sample, sampleOf } from "./sample.ts";
import { type Size, sizeOf } from "./sizes.ts";
import { asymmetricRules, usesOrderInSteps } from "./symmetry.ts";

export interface Subject {
  readonly model: Model;
  /** The model's source file, relative to the repository root. */
  readonly file: string;
  /** The scenarios to test. Default: all. */
  readonly scenarios?: readonly string[];
  /** Rules that need no citation, because the model's source does not specify its clients. */
  readonly uncitable?: readonly string[];
  /** Rules that fire only in nightly scenarios. */
  readonly nightlyRules?: readonly string[];
}

/**
 * Declares the tests of a model. The call with `"small"` declares the small searches and the tests
 * that need no search; the call with `"large"` declares all the others.
 */
export const describeModel = (subject: Subject, size: Size): void => {
  const { model } = subject;
  const checked: Checked = (options) => cachedCheck(model, options);
  const scenarios = (subject.scenarios ?? Object.keys(model.scenarios)).filter((scenario) =>
    isInThisRun(model, { scenario }),
  );
  const bugs = Object.keys(model.bugs).filter((bug) => isInThisRun(model, { bug }));
  const ownScenarios = scenarios.filter((scenario) => sizeOf(model, { scenario }) === size);
  const ownBugs = bugs.filter((bug) => sizeOf(model, { bug }) === size);

  describe(model.name, () => {
    describeScenarios(model, ownScenarios, checked);
    describeBugs(model, ownBugs, checked);
    describeBehaviour(model, ownScenarios);
    if (size === "small") describeText(subject);
    else {
      describeRules(subject, scenarios, checked);
      describeOrder(model, scenarios);
    }
  });
};

type Checked = (options: CheckOptions) => Promise<CheckReport>;

const describeScenarios = (model: Model, names: readonly string[], checked: Checked): void => {
  it.each(names)("matches the pinned result of scenario %s", async (scenario) => {
    const { counterexample, ...report } = await checked({ scenario });
    const { expect: pinned = { verdict: "holds-within-bounds" } } = model.scenarios[scenario]!;
    const length = counterexample === null ? {} : { length: counterexample.length };
    expect({ ...report, ...length }).toMatchObject({ ...pinned, warnings: [] });
  });
};

const describeRules = (
  { nightlyRules = [] }: Subject,
  names: readonly string[],
  checked: Checked,
): void => {
  it("fires every rule in some scenario", async () => {
    const all = await Promise.all(names.map((scenario) => checked({ scenario })));
    const fired = new Set(
      all.flatMap(({ rules }) => rules.filter((rule) => rule.fired)).map(({ rule }) => rule),
    );
    const unfired = all[0]!.rules.map(({ rule }) => rule).filter((rule) => !fired.has(rule));
    expect(unfired).toEqual(IS_NIGHTLY ? [] : nightlyRules);
  });
};

const describeBugs = (model: Model, names: readonly string[], checked: Checked): void => {
  const bugs = names.map((name) => [name, model.bugs[name]!] as const);
  const comparable = bugs.filter(([, { in: scenario }]) => isInThisRun(model, { scenario }));

  it.each(bugs)(
    "finds bug %s with a counterexample of the pinned length",
    async (bug, { breaks, in: scenario, length }) => {
      const report = await checked({ scenario, bug });
      expect(report).toMatchObject({
        verdict: "violated",
        property: breaks,
        counterexample: { length },
      });
    },
  );

  it.each(comparable)(
    "satisfies the property that bug %s violates when the bug is disabled",
    async (_, bug) => {
      const statusIn = ({ properties }: CheckReport) =>
        properties.find(({ name }) => name === bug.breaks)?.status;
      const whole = statusIn(await checked({ scenario: bug.in }));
      // A violation of another property ends the search early, so check this property alone.
      const options = { scenario: bug.in, properties: [bug.breaks] };
      expect(whole === "unknown" ? statusIn(await checked(options)) : whole).toBe("holds");
    },
  );

  it.each(bugs)(
    "reproduces the violation by replaying the trace of bug %s, but only with the bug",
    async (bug, { in: scenario }) => {
      const trace = JSON.parse(JSON.stringify(await checked({ scenario, bug }))) as Trace;
      expect(replay(model, trace).outcome).toBe("violates");
      // A bug may override parameters, which the trace records, so restore those as well.
      const parameters = toJsonRecord(instanceOf(model, { scenario }).parameters);
      const without = { ...trace, bug: null, parameters };
      expect(replay(model, without).outcome).not.toBe("violates");
    },
  );
};

const asymmetricIn = ({ instance, calls }: Sample, role: string): readonly string[] =>
  asymmetricRules(instance, calls, role);

const describeBehaviour = (model: Model, names: readonly string[]): void => {
  const samples = new Map<string, Sample>();
  const sampled = (scenario: string): Sample => {
    if (!samples.has(scenario)) samples.set(scenario, sampleOf(model, scenario));
    return samples.get(scenario)!;
  };

  it.each(names)("round-trips the states of scenario %s through bytes and JSON", (scenario) => {
    const { instance, states } = sampled(scenario);
    expect(states.length).toBeGreaterThan(0);
    const changed = states.filter(({ node: { state: codec, shape }, state }) => {
      const bytes = codec.encode(state).join();
      const json = JSON.parse(JSON.stringify(toWholeJson(state))) as Json;
      const read = fromJson(shape, instance.setting.everyone, json);
      const decoded = codec.decode(codec.encode(state).slice());
      return codec.encode(decoded).join() !== bytes || codec.encode(read).join() !== bytes;
    });
    expect(changed).toEqual([]);
  });

  const roles = Object.entries(model.vocabulary.roles);
  const symmetric = roles.flatMap(([role, { ordered }]) => (ordered === undefined ? [role] : []));
  it.each(symmetric.length === 0 ? [] : names)(
    `has rules that are symmetric in the nodes of ${symmetric.join(" and ")}, in scenario %s`,
    (scenario) => {
      const asymmetric = symmetric.flatMap((role) => asymmetricIn(sampled(scenario), role));
      expect(asymmetric, "an asymmetric role must declare `ordered` in the vocabulary").toEqual([]);
    },
  );
};

const describeOrder = (model: Model, scenarios: readonly string[]): void => {
  const ordered = Object.entries(model.vocabulary.roles).flatMap(([role, { ordered: why }]) =>
    why === undefined ? [] : [[role, why]],
  );
  it.each(ordered)("has rules that depend on the node order of role %s: %s", async (role) => {
    // Try all scenarios: in one where the role has a single node, no rule can depend on node order.
    const isUsed =
      scenarios.some((scenario) => asymmetricIn(sampleOf(model, scenario), role).length > 0) ||
      (model.joint !== undefined && (await usesOrderInSteps(model, role)));
    expect(isUsed, "no rule distinguishes these nodes: remove `ordered`").toBe(true);
  });
};

const describeText = ({ model, file, uncitable = [] }: Subject): void => {
  it("has a reachability witness if it has an invariant, so that it cannot pass vacuously", () => {
    const kinds = new Set(Object.values(model.properties).map(({ kind }) => kind));
    expect(kinds.has("sometimes") || !kinds.has("always")).toBe(true);
  });

  it("cites a section for every rule, except for clients of reference models", () => {
    const uncited = Object.entries(model.rules).flatMap(([role, table]) =>
      Object.entries(table)
        .filter(([, rule]) => !rule.section && !("isGenerated" in rule))
        .map(([tag]) => `${role}.${tag}`),
    );
    expect(uncited.filter((rule) => !uncitable.includes(rule))).toEqual([]);
  });

  it("has a header with the sections Source, Network and Left out", () => {
    const [header] = readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8").split("*/");
    for (const title of ["Source", "Network", "Left out"])
      expect(header).toMatch(new RegExp(`^ \\* ${title} +\\S.{9}`, "m"));
  });

  it("uses kebab-case names", () => {
    const { scenarios, properties, bugs, defaults = {} } = model;
    const typed = [model.name, ...[scenarios, properties, bugs, defaults].flatMap(Object.keys)];
    expect(typed.filter((name) => !/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name))).toEqual([]);
  });
};
