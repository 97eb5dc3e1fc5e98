/** Builds the coverage part of a report. */
import { increase } from "../../base/collections.ts";
import { statesByLevel } from "../../engine/search/levels.ts";
import type { Search } from "../../engine/search/search.ts";
import { hasFiles } from "../../model/faults/restarts.ts";
import type { Instance } from "../../model/instance.ts";
import { visibleEntries } from "../../results/hidden-fields.ts";
import type { Coverage, RuleReport } from "../../results/report.ts";
import type { EncodedKind } from "../../semantics/actions.ts";
import { findUnboundedChannel } from "./unbounded.ts";

/** The number of local states sampled per node to count the distinct values of each field. */
const SAMPLE_SIZE = 2_000;

/**
 * Counts how often each rule has fired, for the coverage report. A restart is listed only if the
 * model has a rule for it. Rules that the modelling language generates, such as a disk's
 * `WriteBack` or a shared store's operations, are listed only if they fired: a correct model need
 * not use them.
 */
export const rulesOf = (search: Search): readonly RuleReport[] => {
  const written = new Set(unfiredRules(search.tables.instance).map(({ rule }) => rule));
  const { model } = search.tables.instance;
  const optional = new Set(
    Object.entries(model.vocabulary.roles).flatMap(([name, role]) =>
      Object.entries(model.rules[name] ?? {})
        .filter(([tag, rule]) => "isGenerated" in rule || (tag === "WriteBack" && hasFiles(role)))
        .map(([tag]) => `${name}.${tag}`),
    ),
  );

  const rules = search.tables.steps.coverage.rules.filter(
    ({ rule, first }) => written.has(rule) && (first < Infinity || !optional.has(rule)),
  );
  return rules.map(({ rule, times, first, declined }) => {
    const outcomes = search.tables.steps.coverage.outcomesOf(rule);
    return {
      rule,
      fired: first < Infinity,
      times,
      depth: first < Infinity ? search.found.levelOf(first) : null,
      declined,
      ...(outcomes.length > 0 && { outcomes }),
    };
  });
};

/** Reports every rule as unfired, for a check that ran no search. */
export const unfiredRules = ({ model }: Instance): readonly RuleReport[] => {
  const ofRoles = Object.entries(model.rules).flatMap(([role, table]) =>
    Object.keys(table).map((tag) => `${role}.${tag}`),
  );
  const names = [...ofRoles, ...Object.keys(model.joint ?? {}).map((name) => `joint.${name}`)];
  return names.map((rule) => ({ rule, fired: false, times: 0, depth: null, declined: 0 }));
};

export const coverageOf = (search: Search): Coverage => ({
  actions: actionCountsOf(search.tables),
  levels: statesByLevel(search.found.levels, search.found.outside, search.found.size),
  fields: fieldsOf(search),
  pile: search.stopped === null ? null : findUnboundedChannel(search),
  ...(search.stopped !== null && widestOf(search)),
});

/** Finds the event with the most payload values, a likely reason why a search is too large. */
const widestOf = ({ tables: { instance, adversary } }: Search): Pick<Coverage, "widest"> => {
  const forged = [...adversary.widths].map(([rule, values]) => ({ rule, values, isForged: true }));
  const tried = instance.nodes.flatMap(({ index, inputs }) => {
    const timersAndRequests = inputs.filter(({ kind }) => kind !== "restart");
    const events = [...timersAndRequests, ...instance.joint.filter(({ node }) => node === index)];
    const byRule = [...Map.groupBy(events, ({ name }) => name)];
    return byRule.map(([rule, { length }]) => ({ rule, values: length, isForged: false }));
  });
  const [widest] = [...forged, ...tried].toSorted((a, b) => b.values - a.values);
  return widest === undefined || widest.values < 2 ? {} : { widest };
};

/** Transition counts by role (in declaration order) and by kind of action. */
export const actionCountsOf = (tables: Search["tables"]): Coverage["actions"] => {
  const { instance, steps } = tables;
  const byRole = new Map<string | null, Map<EncodedKind, number>>();
  for (const [node, kinds] of steps.coverage.kinds.entries()) {
    const role = instance.nodes[node]?.role ?? null;
    const sums = byRole.getOrInsertComputed(role, () => new Map());
    for (const [kind, times] of kinds) increase(sums, kind, times);
  }

  return [...byRole].flatMap(([role, sums]) =>
    [...sums]
      .filter(([, times]) => times > 0)
      .map(([kind, times]) => ({
        role,
        action: kind === "mid-step" ? "crash-mid-step" : kind,
        times,
      })),
  );
};

/** Counts the distinct values of each state field, per role, in a sample of local states. */
const fieldsOf = ({ tables }: Search): Coverage["fields"] => {
  const { instance, steps } = tables;
  const values = new Map<string, Set<string>>();
  for (const { index, role } of instance.nodes)
    for (let local = 0; local < Math.min(SAMPLE_SIZE, steps.localCount(index)); local++)
      for (const [field, value] of visibleEntries(steps.state(index, local)))
        values.getOrInsertComputed(`${role}.${field}`, () => new Set()).add(keyOf(value));

  return [...values]
    .map(([name, known]) => {
      const [role = "", field = ""] = name.split(".");
      return { role, field, values: known.size };
    })
    .toSorted((a, b) => b.values - a.values);
};

/** A string key for a value; unique because the engine keeps sets and maps in canonical order. */
const keyOf = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) =>
    part instanceof Set || part instanceof Map ? [...part] : part,
  );
