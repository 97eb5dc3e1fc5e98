/**
 * Estimates which tables a statement reads and writes. The estimate decides only which schedules
 * `w.races` tries first, so no verdict relies on it.
 */
import type { Node } from "libpg-query";
import type { ServerHost } from "../servers/driver.ts";
import { impureCallsIn, keepsKeys } from "./atomicity.ts";
import { parseSqlNodes } from "./parser.ts";
import type { SchemaFacts } from "./schema-facts.ts";

export interface SqlFootprint {
  readonly reads: readonly string[];
  /** The tables in which it writes or locks rows. */
  readonly writes: readonly string[];
}

/** Stands for all shared state, as a view, trigger, routine or advisory lock may use. */
const ANYTHING = "*";

export const UNKNOWN_FOOTPRINT: SqlFootprint = { reads: [], writes: [ANYTHING] };

/** For each server that is being watched, the function to call before each of its statements. */
export const footprintListeners = new WeakMap<
  ServerHost,
  (event: SqlFootprint | "commit") => void
>();

export const sqlFootprintOf = (sql: string, facts: SchemaFacts): SqlFootprint => {
  const nodes = parseSqlNodes(sql);
  if (nodes === null || impureCallsIn(nodes, facts).length > 0) return UNKNOWN_FOOTPRINT;

  const reads = nodes
    .flatMap((node) => ("RangeVar" in node ? node.RangeVar.relname! : []))
    .map((name) => (facts.tables.get(name)?.some((table) => table.hasReadCode) ? ANYTHING : name));
  const writes = nodes.flatMap((node) => ("LockingClause" in node ? reads : writesOf(node, facts)));
  return { reads, writes };
};

const writesOf = (node: Node, facts: SchemaFacts): readonly string[] => {
  const insert = "InsertStmt" in node ? node.InsertStmt : undefined;
  const update = "UpdateStmt" in node ? node.UpdateStmt : undefined;
  const deletion = "DeleteStmt" in node ? node.DeleteStmt : undefined;
  const name = (insert ?? update ?? deletion)?.relation?.relname;
  if (name === undefined)
    return /^(?!Select)[A-Z]\w+Stmt$/.test(Object.keys(node)[0] ?? "") ? [ANYTHING] : [];

  // Removing a key affects the tables whose foreign keys refer to it.
  const assignments = (update ?? insert?.onConflictClause)?.targetList;
  const reachesOthers = facts.tables
    .get(name)
    ?.some(
      (table) =>
        table.hasReadCode ||
        table.hasWriteCode ||
        (table.isReferenced && (deletion !== undefined || !keepsKeys(table, assignments))),
    );
  return [reachesOthers || facts.hasImplicitCalls ? ANYTHING : name];
};

const affects = ({ writes }: SqlFootprint, other: SqlFootprint): boolean =>
  [...other.reads, ...other.writes].some((used) =>
    writes.some((written) => written === used || written === ANYTHING || used === ANYTHING),
  );

/** Whether either statement writes a table that the other uses. */
export const footprintsConflict = (left: SqlFootprint, right: SqlFootprint): boolean =>
  affects(left, right) || affects(right, left);
