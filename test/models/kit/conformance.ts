/** What every model must keep, whatever its protocol. One call a model declares the tests. */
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
import { toJson, toJsonRecord } from "../../../checks/model/schema/to-json.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { explored } from "../../support/explored.ts";
import { isAskedNow } from "../../support/night.ts";
import { sampleOf } from "./sample.ts";
import { partialRules, usesOrderInSteps } from "./symmetry.ts";

export interface Subject {
  readonly model: Model;
  /** From the root of the repository. */
  readonly file: string;
  /** All of them, if none are named. */
  readonly scenarios?: readonly string[];
  /** Rules of which the source does not speak, since its clients are not part of the protocol. */
  readonly uncitable?: readonly string[];
}

export const describeModel = (subject: Subject): void => {
  const { model } = subject;
  const checked: Checked = (options) => explored(model, options);
  const names = subject.scenarios ?? Object.keys(model.scenarios);
  const searched = names.filter((scenario) => isAskedNow(model, { scenario }));
  describe(model.name, () => {
    describeScenarios(model, searched, checked);
    describeRules(names.length === searched.length ? searched : [], checked);
    describeBugs(model, checked);
    describeBehaviour(model, searched);
    describeText(subject);
  });
};

type Checked = (options: CheckOptions) => Promise<CheckReport>;

const describeScenarios = (model: Model, names: readonly string[], checked: Checked): void => {
  it.each(names)("finds in scenario %s what is pinned there", async (scenario) => {
    const { counterexample, ...report } = await checked({ scenario });
    const { expect: pinned = { verdict: "holds-within-bounds" } } = model.scenarios[scenario]!;
    const length = counterexample === null ? {} : { length: counterexample.length };
    expect({ ...report, ...length }).toMatchObject({ ...pinned, warnings: [] });
  });

  it("has a witness if it has an invariant, so that a model that does nothing fails", () => {
    const kinds = new Set(Object.values(model.properties).map(({ kind }) => kind));
    expect(kinds.has("sometimes") || !kinds.has("always")).toBe(true);
  });
};

/** @param names all scenarios; none by day if one is nightly, since it may fire a rule alone. */
const describeRules = (names: readonly string[], checked: Checked): void => {
  it.skipIf(names.length === 0)("fires every rule in some scenario", async () => {
    const all = await Promise.all(names.map((scenario) => checked({ scenario })));
    const fired = new Set(
      all.flatMap(({ rules }) => rules.filter((rule) => rule.fired)).map(({ rule }) => rule),
    );
    expect(all[0]!.rules.map(({ rule }) => rule).filter((rule) => !fired.has(rule))).toEqual([]);
  });
};

const describeBugs = (model: Model, checked: Checked): void => {
  const bugs = Object.entries(model.bugs).filter(([bug]) => isAskedNow(model, { bug }));
  const comparable = bugs.filter(([, { in: scenario }]) => isAskedNow(model, { scenario }));

  it.each(bugs)(
    "finds bug %s, as short as it is pinned",
    async (bug, { breaks, in: scenario, length }) => {
      const report = await checked({ scenario, bug });
      expect(report).toMatchObject({
        verdict: "violated",
        property: breaks,
        counterexample: { length },
      });
    },
  );

  it.each(comparable)("keeps, without bug %s, the property that it breaks", async (_, bug) => {
    const statusIn = ({ properties }: CheckReport) =>
      properties.find(({ name }) => name === bug.breaks)?.status;
    const whole = statusIn(await checked({ scenario: bug.in }));
    // Where another property is violated, the search has ended before it could tell.
    const asked = { scenario: bug.in, properties: [bug.breaks] };
    expect(whole === "unknown" ? statusIn(await checked(asked)) : whole).toBe("holds");
  });

  it.each(bugs)(
    "violates when the trace of bug %s is run again, and not without the bug",
    async (bug, { in: scenario }) => {
      const trace = JSON.parse(JSON.stringify(await checked({ scenario, bug }))) as Trace;
      expect(replay(model, trace).outcome).toBe("violates");
      // The bug may be in the parameters, which the trace has, too.
      const parameters = toJsonRecord(instanceOf(model, { scenario }).parameters);
      const without = { ...trace, bug: null, parameters };
      expect(replay(model, without).outcome).not.toBe("violates");
    },
  );
};

const describeBehaviour = (model: Model, names: readonly string[]): void => {
  const samples = new Map<string, ReturnType<typeof sampleOf>>();
  const sampled = (scenario: string): ReturnType<typeof sampleOf> => {
    if (!samples.has(scenario)) samples.set(scenario, sampleOf(model, scenario));
    return samples.get(scenario)!;
  };

  it.each(names)(
    "has states in scenario %s that come through bytes and JSON unchanged",
    (scenario) => {
      const { instance, states } = sampled(scenario);
      expect(states.length).toBeGreaterThan(0);
      const changed = states.filter(({ node: { state: codec, shape }, state }) => {
        const bytes = codec.encode(state).join();
        const json = JSON.parse(JSON.stringify(toJson(state))) as Json;
        const read = fromJson(shape, instance.setting.everyone, json);
        const decoded = codec.decode(codec.encode(state).slice());
        return codec.encode(decoded).join() !== bytes || codec.encode(read).join() !== bytes;
      });
      expect(changed).toEqual([]);
    },
  );

  const roles = Object.entries(model.vocabulary.roles);
  const partialIn = (scenario: string, role: string): readonly string[] => {
    const { instance, questions } = sampled(scenario);
    return partialRules(instance, questions, role);
  };

  const alike = roles.flatMap(([role, { ordered }]) => (ordered === undefined ? [role] : []));
  it.each(alike.length === 0 ? [] : names)(
    `has rules that treat all nodes alike, of ${alike.join(" and of ")}, in scenario %s`,
    (scenario) => {
      const partial = alike.flatMap((role) => partialIn(scenario, role));
      expect(partial, "a role whose nodes differ says why: `ordered` in the vocabulary").toEqual(
        [],
      );
    },
  );

  const ordered = roles.flatMap(([role, { ordered: why }]) =>
    why === undefined ? [] : [[role, why]],
  );
  it.each(ordered)("has rules that use the order of %s: %s", async (role) => {
    // Where a scenario has one node of the role, there is no order to use.
    const isUsed =
      names.some((scenario) => partialIn(scenario, role).length > 0) ||
      (model.joint !== undefined && (await usesOrderInSteps(model, role)));
    expect(isUsed, "no rule tells these nodes apart: leave `ordered` out").toBe(true);
  });
};

const describeText = ({ model, file, uncitable = [] }: Subject): void => {
  it("cites a section for every rule, except for clients of reference models", () => {
    const uncited = Object.entries(model.rules).flatMap(([role, table]) =>
      Object.entries(table)
        .filter(([, rule]) => !rule.section)
        .map(([tag]) => `${role}.${tag}`),
    );
    expect(uncited.filter((rule) => !uncitable.includes(rule))).toEqual([]);
  });

  it("says in its header what it follows, what may happen, and what it leaves out", () => {
    const [header] = readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8").split("*/");
    for (const title of ["Source", "Network", "Left out"])
      expect(header).toMatch(new RegExp(`^ \\* ${title} +\\S.{9}`, "m"));
  });

  it("has names that people can type", () => {
    const { scenarios, properties, bugs, defaults = {} } = model;
    const typed = [model.name, ...[scenarios, properties, bugs, defaults].flatMap(Object.keys)];
    expect(typed.filter((name) => !/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name))).toEqual([]);
  });
};
