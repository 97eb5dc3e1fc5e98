/** Reads from the catalogs what `atomicity.ts` must know about tables and functions. */
import type { Backend } from "./backend.ts";
import { FIRST_USER_OID } from "./catalogs.ts";

export interface TableFacts {
  readonly name: string;
  /** Whether a read may run code or read live state, as with a view, sequence or policy. */
  readonly hasReadCode: boolean;
  /** Whether it has triggers, rules, children, generated columns, or keys that `keys` omits. */
  readonly hasWriteCode: boolean;
  readonly isReferenced: boolean;
  /** The columns of each unique key. A table that others inherit from has no reliable key. */
  readonly keys: readonly (readonly string[])[];
  /** The columns of its foreign keys. */
  readonly references: readonly string[];
  /** Identity columns, and those whose default, or their domain's, may call `COUNTER_FUNCTIONS`. */
  readonly counters: readonly string[];
}

export interface SchemaFacts {
  /** The tables and views of each name, of which several schemas may have one each. */
  readonly tables: ReadonlyMap<string, readonly TableFacts[]>;
  readonly volatileFunctions: ReadonlySet<string>;
  /** The names of the user's routines that may use tables. */
  readonly routines: ReadonlySet<string>;
  /** Whether such a routine can run without being named: by a default, check, cast or operator. */
  readonly hasImplicitCalls: boolean;
  /** The names of the functions that return a set of rows. */
  readonly setFunctions: ReadonlySet<string>;
  /** Whether a routine may change the schema. */
  readonly hasDdlRoutines: boolean;
  /** Whether a rule could reject an added `RETURNING`, or a routine could read its text. */
  readonly noticesReturning: boolean;
}

/** The functions that take the next number of a counter that all sessions share. */
export const COUNTER_FUNCTIONS = ["nextval", "txid_current", "pg_current_xact_id"];

const columnsWhere = (condition: string): string =>
  `ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND (${condition}))`;

const IS_KEY =
  "indisunique AND indimmediate AND indisvalid AND indpred IS NULL AND indexprs IS NULL";

const TABLES = `SELECT relname AS name,
    relkind NOT IN ('r', 'p', 'm') OR relrowsecurity AS "hasReadCode",
    relhasrules OR relhassubclass
      OR c.oid IN (SELECT tgrelid FROM pg_trigger WHERE NOT tgisinternal)
      OR c.oid IN (SELECT attrelid FROM pg_attribute WHERE attgenerated <> '')
      OR c.oid IN (SELECT indrelid FROM pg_index
        WHERE indisexclusion OR indisunique AND NOT (${IS_KEY})) AS "hasWriteCode",
    c.oid IN (SELECT confrelid FROM pg_constraint) AS "isReferenced",
    ARRAY(SELECT to_json(${columnsWhere("attnum = ANY (indkey)")})
      FROM pg_index WHERE indrelid = c.oid AND ${IS_KEY}
        AND NOT (relkind = 'r' AND relhassubclass)) AS keys,
    ${columnsWhere(`attnum IN (SELECT unnest(conkey) FROM pg_constraint
      WHERE conrelid = c.oid AND contype = 'f')`)} AS "references",
    ${columnsWhere(`attidentity <> ''
      OR atttypid IN (SELECT oid FROM pg_type WHERE typdefaultbin IS NOT NULL)
      OR attnum IN (SELECT adnum FROM pg_attrdef WHERE adrelid = c.oid
      AND adbin::text LIKE ANY (ARRAY(SELECT '%:funcid ' || p.oid || ' %' FROM pg_proc p
        WHERE proname = ANY ('{${COUNTER_FUNCTIONS.join()}}'))))`)} AS counters
  FROM pg_class c WHERE c.oid >= ${FIRST_USER_OID} AND relkind IN ('r', 'p', 'm', 'v', 'S')
    AND relpersistence <> 't' AND relnamespace <> 'strategos'::regnamespace`;

/** This takes no lock on the user's tables, so that no suspended session can block it. */
const FACTS = `WITH routines AS (SELECT p.* FROM pg_proc p JOIN pg_language l ON l.oid = prolang
    WHERE p.oid >= ${FIRST_USER_OID} AND pronamespace <> 'strategos'::regnamespace
      AND provolatile <> 'i' AND lanname NOT IN ('c', 'internal'))
  SELECT to_json(ARRAY(SELECT to_json(t) FROM (${TABLES}) t)),
    to_json(ARRAY(SELECT proname FROM routines)),
    to_json(ARRAY(SELECT proname FROM pg_proc WHERE provolatile = 'v')),
    to_json(ARRAY(SELECT proname FROM pg_proc WHERE proretset)),
    EXISTS (SELECT FROM pg_depend JOIN routines r ON refobjid = r.oid
      WHERE refclassid = 'pg_proc'::regclass
        AND classid <> ALL ('{pg_trigger,pg_event_trigger,pg_rewrite,pg_policy}'::regclass[])),
    EXISTS (SELECT FROM routines WHERE prosrc ~* '[[:<:]](create|alter|drop|execute)[[:>:]]'),
    EXISTS (SELECT FROM pg_rewrite WHERE oid >= ${FIRST_USER_OID} AND ev_type <> '1')
      OR EXISTS (SELECT FROM routines WHERE prosrc ~* 'current_query')`;

/** Reads the facts of the committed schema. */
export const readSchemaFacts = async (control: Backend): Promise<SchemaFacts> => {
  const [list, routines, functions, sets, implicitCalls, ddl, returning] = (
    await control.query(FACTS)
  )[0]!;
  const tables = new Map<string, TableFacts[]>();
  for (const table of JSON.parse(list!) as TableFacts[])
    tables.getOrInsertComputed(table.name, () => []).push(table);

  return {
    tables,
    routines: new Set(JSON.parse(routines!) as string[]),
    volatileFunctions: new Set(JSON.parse(functions!) as string[]),
    setFunctions: new Set(JSON.parse(sets!) as string[]),
    hasImplicitCalls: implicitCalls === "t",
    hasDdlRoutines: ddl === "t",
    noticesReturning: returning === "t",
  };
};
