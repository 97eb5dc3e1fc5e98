/** Finds the steps of a simulator trace that only prepare the work: starts, logins, migrations. */
import { FRAMING_LABELS } from "../../results/world-labels.ts";
import type { WorldStep } from "../../results/world-report.ts";
import { bareLabelOf } from "./actors.ts";
import { accessesPackage, handshakesOf } from "./elision.ts";

const SCHEMA_CHANGE = /^(?:create|alter|drop) /i;
const MIGRATION_END = /^(?:commit|end)\b|migrat|advisory_unlock/i;

/** Returns for each step whether it is start-up, or a database driver's housekeeping. */
export const startUpOf = (steps: readonly WorldStep[]): readonly boolean[] => {
  const roles = steps.map(({ session }) => session?.role);
  const handshakes = handshakesOf(steps);
  const statements = steps.filter(
    ({ statement }, at) => statement === at + 1 && (roles[at] === "read" || roles[at] === "change"),
  );
  const migration = migrationOf(statements);
  // If the schema changes during the race, even a driver's look at the catalog may be part of it.
  const isSchemaStable = statements.filter(changesSchema).every((step) => migration.has(step));

  return steps.map((step, at) => {
    const { event, action, statement } = step;
    if (handshakes[at]! || bareLabelOf(step) === FRAMING_LABELS.tlsHello) return true;
    if (statement !== undefined)
      return (
        migration.has(steps[statement - 1]!) ||
        (isSchemaStable && roles[statement - 1] === "routine")
      );
    return event === "start" ? action !== "restart" : accessesPackage(step);
  });
};

const changesSchema = (step: WorldStep): boolean => SCHEMA_CHANGE.test(bareLabelOf(step));

/**
 * The first statements of a run, up to the last change of the schema and its bookkeeping. Empty
 * unless one connection runs them alone, outside any request, and other statements follow.
 */
const migrationOf = (statements: readonly WorldStep[]): ReadonlySet<WorldStep> => {
  const last = statements.findLastIndex(changesSchema);
  const end = statements.findIndex(
    (step, at) => at > last && !MIGRATION_END.test(bareLabelOf(step)),
  );
  const first = last < 0 || end < 0 ? [] : statements.slice(0, end);
  const connections = new Set(first.map((step) => `${step.node} ${step.session?.connection}`));
  return new Set(connections.size === 1 && !first.some(({ request }) => request) ? first : []);
};
