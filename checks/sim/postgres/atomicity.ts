/**
 * Decides whether other sessions can affect a running statement. A statement is *atomic* if it
 * touches shared state once: it reads one snapshot, or takes one lock, row or key. To run it in one
 * step then loses no behaviour (Lipton's reduction). Whatever is not recognised is not atomic.
 */
import type { InsertStmt, Node, RangeVar } from "libpg-query";
import { words } from "../modules/stand-ins.ts";
import { objectsIn, parseSqlNodes } from "./parser.ts";
import { COUNTER_FUNCTIONS, type SchemaFacts, type TableFacts } from "./schema-facts.ts";

export interface Atomicity {
  readonly isAtomic: boolean;
  /** Whether it is an `INSERT`, `UPDATE` or `DELETE` that may write several rows. */
  readonly writesManyRows: boolean;
  /** Whether it is an `INSERT` into a table with a serial id, or another counter. */
  readonly drawsId: boolean;
  readonly hasReturning: boolean;
  /** Whether it calls a procedure, or a function of the user that may use tables. */
  readonly callsRoutine: boolean;
}

/** The volatile functions that share no state with other sessions. */
const LOCAL_FUNCTIONS = new Set(
  words(`random gen_random_uuid gen_random_bytes uuid_generate_v4 uuidv4 uuidv7 clock_timestamp
    timeofday set_config pg_notify pg_sleep currval lastval`),
);
/** Matches the functions that touch shared state once. */
const ATOMIC_FUNCTION =
  /^(?:nextval|setval|txid_current|pg_current_xact_id|pg_(?:try_)?advisory_(?!unlock_all)\w+)$/;
/** Matches the catalogs that clients commonly read, none of which shows live state. */
const CATALOG = /^pg_(?:type|class|namespace|attribute|enum|range|index|constraint|proc|tables)$/;

const namesIn = (nodes: readonly Node[] = []): string[] =>
  nodes.map((node) => ("String" in node ? node.String.sval! : ""));

export const atomicityOf = (sql: string, facts: SchemaFacts): Atomicity => {
  const nodes = parseSqlNodes(sql) ?? [];
  const [root, ...inner] = nodes.filter((node) => Object.keys(node)[0]?.endsWith("Stmt"));
  const calls = nodes.flatMap((node) => functionsCalledBy(node, facts));
  const impure = impureCallsIn(nodes, facts);
  const sources = nodes.flatMap((node) => ("RangeVar" in node ? node.RangeVar : []));
  const write = root && writeOf(root, facts);
  const targets =
    root && "InsertStmt" in root ? facts.tables.get(root.InsertStmt.relation!.relname!) : [];

  const isAtomic = (): boolean => {
    if (!root || facts.hasImplicitCalls || inner.some((node) => !("SelectStmt" in node)))
      return false;
    if (write) return write.isOneRow && write.isSimple && impure.length + sources.length === 0;
    if (!("SelectStmt" in root)) return false;

    const { fromClause, whereClause, op } = root.SelectStmt;
    const isFlat = inner.length === 0 && op === "SETOP_NONE";
    if (impure.length > 0) {
      const [call, ...others] = calls.filter((name) => !name.startsWith("hashtext"));
      return isFlat && !fromClause && others.length === 0 && ATOMIC_FUNCTION.test(call!);
    }
    if (!sources.every((source) => isSnapshotRead(source, nodes, facts))) return false;
    if (!nodes.some((node) => "LockingClause" in node)) return true;
    return isFlat && sources.length === 1 && selectsByKey(sources[0]!, whereClause, facts);
  };

  return {
    isAtomic: isAtomic(),
    writesManyRows: write?.isOneRow === false,
    drawsId: targets?.some(({ counters }) => counters.length > 0) === true,
    hasReturning: Object.keys(write?.clauses ?? {}).some((key) => key.startsWith("returning")),
    callsRoutine:
      calls.some((name) => facts.routines.has(name)) || (root !== undefined && "CallStmt" in root),
  };
};

/** Names the functions that a statement calls, and that may share state with other sessions. */
export const impureCallsIn = (nodes: readonly Node[], facts: SchemaFacts): readonly string[] =>
  nodes
    .flatMap((node) => functionsCalledBy(node, facts))
    .filter(
      (name) =>
        facts.routines.has(name) ||
        COUNTER_FUNCTIONS.includes(name) ||
        (facts.volatileFunctions.has(name) && !LOCAL_FUNCTIONS.has(name)),
    );

/** PostgreSQL also reads `row.f` and `(row).f` as the call `f(row)`. */
const functionsCalledBy = (node: Node, { routines }: SchemaFacts): readonly string[] => {
  if ("FuncCall" in node) return namesIn(node.FuncCall.funcname).slice(-1);

  const qualified = "ColumnRef" in node ? node.ColumnRef.fields?.slice(1) : [];
  const selected = "A_Indirection" in node ? node.A_Indirection.indirection : qualified;
  return namesIn(selected).filter((name) => routines.has(name));
};

const isSnapshotRead = (source: RangeVar, nodes: readonly Node[], facts: SchemaFacts): boolean => {
  const { schemaname, relname } = source;
  const tables = facts.tables.get(relname!);
  if (tables !== undefined) return tables.every(({ hasReadCode }) => !hasReadCode);
  return (
    schemaname === "information_schema" ||
    CATALOG.test(relname!) ||
    nodes.some((node) => "CommonTableExpr" in node && node.CommonTableExpr.ctename === relname)
  );
};

/**
 * Describes an `INSERT`, `UPDATE` or `DELETE`; undefined for another statement. It is *simple* if
 * writing a row involves no second key, sequence or table.
 */
const writeOf = (node: Node, facts: SchemaFacts) => {
  const describe = (
    clauses: { relation?: RangeVar; whereClause?: Node },
    isSimpleOn: (table: TableFacts) => boolean,
    isOneRow = selectsByKey(clauses.relation!, clauses.whereClause, facts),
  ) => {
    const tables = facts.tables.get(clauses.relation!.relname!);
    const isSimple = tables?.every(
      (table) => !table.hasReadCode && !table.hasWriteCode && isSimpleOn(table),
    );
    return { clauses, isOneRow, isSimple: isSimple === true };
  };

  if ("DeleteStmt" in node) return describe(node.DeleteStmt, (table) => !table.isReferenced);
  if ("UpdateStmt" in node)
    return describe(node.UpdateStmt, (table) => keepsKeys(table, node.UpdateStmt.targetList));
  if (!("InsertStmt" in node)) return undefined;

  const insert = node.InsertStmt;
  const takesOneKey = (table: TableFacts): boolean =>
    table.references.length === 0 &&
    new Set([...table.keys.map(String), ...table.counters]).size <= 1 &&
    keepsKeys(table, insert.onConflictClause?.targetList);
  return describe(insert, takesOneKey, insertsOneRow(insert, facts));
};

/** Whether assignments leave a table's unique keys, foreign keys and counters as they are. */
export const keepsKeys = (table: TableFacts, assignments: readonly Node[] = []): boolean => {
  const shared = new Set([...table.keys.flat(), ...table.references, ...table.counters]);
  return assignments.every((node) => "ResTarget" in node && !shared.has(node.ResTarget.name!));
};

const insertsOneRow = ({ selectStmt }: InsertStmt, { setFunctions }: SchemaFacts): boolean => {
  if (selectStmt === undefined || !("SelectStmt" in selectStmt)) return true;

  const { valuesLists = [], targetList, fromClause, op } = selectStmt.SelectStmt;
  const expands = (objectsIn([valuesLists, targetList]) as Node[]).some(
    (node) => "FuncCall" in node && setFunctions.has(namesIn(node.FuncCall.funcname).at(-1)!),
  );
  return valuesLists.length <= 1 && !fromClause && op === "SETOP_NONE" && !expands;
};

/** Whether a condition gives one value for each column of a unique key. */
const selectsByKey = (
  table: RangeVar,
  condition: Node | undefined,
  facts: SchemaFacts,
): boolean => {
  const fixed = fixedColumns(condition, table.alias?.aliasname ?? table.relname!);
  const hasFixedKey = ({ keys }: TableFacts): boolean =>
    keys.some((key) => key.every((column) => fixed.includes(column)));
  return facts.tables.get(table.relname!)?.every(hasFixedKey) === true;
};

/** Lists the columns of a table that a condition equates with a constant or a parameter. */
const fixedColumns = (condition: Node | undefined, table: string): string[] => {
  if (condition && "BoolExpr" in condition && condition.BoolExpr.boolop === "AND_EXPR")
    return condition.BoolExpr.args!.flatMap((part) => fixedColumns(part, table));
  if (!condition || !("A_Expr" in condition)) return [];

  const { kind, name, lexpr, rexpr } = condition.A_Expr;
  const isEquality = (kind === "AEXPR_OP" || kind === "AEXPR_IN") && namesIn(name)[0] === "=";
  if (!isEquality || !lexpr || !("ColumnRef" in lexpr) || !isOneValue(rexpr!)) return [];

  const [column, qualifier = table] = namesIn(lexpr.ColumnRef.fields).toReversed();
  return qualifier === table ? [column!] : [];
};

const isOneValue = (node: Node): boolean => {
  if ("TypeCast" in node) return isOneValue(node.TypeCast.arg!);
  if ("List" in node) return node.List.items!.length === 1 && isOneValue(node.List.items![0]!);
  return "A_Const" in node || "ParamRef" in node;
};
