/**
 * Builds the trace excerpt for an invariant that a log violates: the violating step, the values
 * that the invariant observes, and the steps that wrote those values.
 */
import { locateProperty } from "../../base/host/host.ts";
import { withFactPredicate } from "../../model/facts/fact-property.ts";
import { declaredName, withoutSubjectMark } from "../../model/instance/for-each.ts";
import { propertiesOf } from "../../model/properties/checked-property.ts";
import type { Snapshot } from "../../model/properties/evaluate.ts";
import { toJson } from "../../model/schema/to-json.ts";
import { isNetworkTimely } from "../../model/standings.ts";
import type { LogExcerpt } from "../../results/validate-report.ts";
import { abstractRunOf } from "../../semantics/explanation/abstract-run.ts";
import { brokenClaimOf } from "../../semantics/explanation/broken-claim.ts";
import { culpritsOf } from "../../semantics/explanation/culprits.ts";
import { observedFieldsOf } from "../../semantics/explanation/observed-fields.ts";
import type { Observable } from "../search/observer.ts";
import type { RunViolation, SearchParts } from "../search/run.ts";
import { logExcerptOf } from "./excerpt.ts";
import { pastStepsOf, runPastOf, writerIn } from "./past.ts";
import { fieldsRead, watchReads } from "./reads.ts";

export const violationExcerpt = (parts: SearchParts, violation: RunViolation): LogExcerpt => {
  const { instance } = parts.setup;
  const { property, move, taken, before, after } = violation;
  const selected = propertiesOf(instance, [property], true)[0]!;
  const checked = { ...selected, definition: withFactPredicate(instance, selected, true) };
  const { definition } = checked;
  const timely = isNetworkTimely(instance);
  const snapshotOf = ({ nodes, history }: Observable): Snapshot => ({
    instance,
    states: nodes.map(({ state }) => state),
    history,
    isUp: (node) => nodes[node]!.isUp,
    isLoyal: () => true,
    isInboxEmpty: () => true,
    isTimely: timely,
    isQuiescent: () => false,
    isDeadlocked: () => false,
  });
  const snapshots = [...(before === null ? [] : [before]), after].map(snapshotOf);
  const { nodes: culprits } = culpritsOf(checked, snapshots);

  // The search keeps only the latest part of the run. If the violating step is older than that
  // part, `findIndex` gives -1, and the excerpt shows none of the run before it.
  const { points } = parts.run;
  const end = points.findIndex((point) => point.move === move);
  const earlier = points.slice(0, Math.max(0, end));
  const steps = move.taken.slice(0, move.taken.indexOf(taken) + 1);
  const past = [...runPastOf(parts, earlier), ...pastStepsOf(move.node, move.line, steps)];

  const lastHistoryChange = earlier.findLast(
    (point, at) => point.history !== earlier[at - 1]?.history,
  );
  const isRecorded = (entry: (typeof past)[number]) =>
    lastHistoryChange?.move?.taken.includes(entry.taken);
  const clues = culprits.map(({ node, name }) => {
    if (node === null) return [past.findLast((entry) => isRecorded(entry) && entry.taken.handler)];
    const observe = definition.observation[name] as (...given: never[]) => unknown;
    const { state, isUp } = after.nodes[node.index]!;
    const reads = watchReads(
      observe,
      { state },
      { ...node.context, up: isUp, inboxEmpty: true, timely },
    );
    const writers = new Set(
      fieldsRead(reads, "state").map((field) => writerIn(past.slice(0, -1), node, field)),
    );
    return past.filter((entry) => writers.has(entry)).toReversed();
  });

  // `clues` lists, for each value in the violation, the steps that wrote it, latest first. Rank the
  // latest step of every value first, then the second latest, and then the third.
  const ranked = [0, 1, 2].flatMap((rank) => clues.map((writers) => writers[rank]));
  const excerpt = logExcerptOf(instance, { past, clues: ranked }, "taken");

  const numbers = excerpt.steps.map((_, at) => at + 1);
  const visited = past.map((entry) => ({ node: entry.node, state: entry.taken.before }));
  const { kind } = definition;
  const why = {
    property,
    kind,
    source: locateProperty(instance.model, declaredName(instance.model, property)),
    nodes: culprits.flatMap(({ node }) => (node === null ? [] : [node.id])),
    seen: culprits.map(({ node, value }) => ({
      node: node?.id ?? null,
      value: toJson(withoutSubjectMark(value)),
    })),
    ...observedFieldsOf(checked, snapshots.slice(-1), culprits),
    ...brokenClaimOf(checked, snapshots, visited),
    truths: [{ property, kind, holds: [...numbers.map(() => true), false] }],
    past: numbers,
    heard: {},
    ...abstractRunOf(checked, snapshots, before === null ? 0 : numbers.length - 1),
  };
  return { ...excerpt, why };
};
