import { beforeAll, expect, test } from "vitest";
import { footprintsConflict, sqlFootprintOf } from "../../../checks/sim/postgres/footprints.ts";
import { loadSqlParser } from "../../../checks/sim/postgres/parser.ts";
import type { SchemaFacts, TableFacts } from "../../../checks/sim/postgres/schema-facts.ts";

const PLAIN = {
  hasReadCode: false,
  hasWriteCode: false,
  isReferenced: false,
  keys: [["id"]],
  references: [],
  counters: [],
};
const TABLES: readonly TableFacts[] = [
  { ...PLAIN, name: "a" },
  { ...PLAIN, name: "b" },
  { ...PLAIN, name: "parent", isReferenced: true },
  { ...PLAIN, name: "triggered", hasWriteCode: true },
  { ...PLAIN, name: "a_view", hasReadCode: true },
];
const FACTS: SchemaFacts = {
  tables: new Map(TABLES.map((table) => [table.name, [table]])),
  routines: new Set(["pay"]),
  volatileFunctions: new Set(["pg_advisory_lock"]),
  setFunctions: new Set(),
  hasImplicitCalls: false,
  hasDdlRoutines: false,
  noticesReturning: false,
};

beforeAll(loadSqlParser);

test.each([
  ["SELECT FROM a", "SELECT FROM a", false],
  ["SELECT FROM a", "SELECT FROM a_view", false],
  ["DELETE FROM a", "INSERT INTO b VALUES (1)", false],
  ["UPDATE parent SET n = 1", "SELECT FROM a", false],
  ["DELETE FROM a", "INSERT INTO b SELECT * FROM a", true],
  ["WITH gone AS (DELETE FROM a) SELECT 1", "SELECT FROM a", true],
  ["SELECT FROM a FOR UPDATE", "SELECT FROM a FOR SHARE", true],
  ["DELETE FROM a", "SELECT FROM a_view", true],
  ["DELETE FROM triggered", "SELECT FROM a", true],
  ["DELETE FROM parent", "SELECT FROM a", true],
  ["UPDATE parent SET id = 1", "SELECT FROM a", true],
  ["SELECT pay()", "SELECT FROM a", true],
  ["TRUNCATE a", "SELECT FROM a", true],
  ["SELECT nextval('s')", "SELECT nextval('s')", true],
  ["SELECT pg_advisory_lock(1)", "SELECT pg_advisory_lock(1)", true],
])("%s may conflict with %s: %s", (left, right, conflicts) => {
  const [a, b] = [sqlFootprintOf(left, FACTS), sqlFootprintOf(right, FACTS)];
  expect([footprintsConflict(a, b), footprintsConflict(b, a)]).toEqual([conflicts, conflicts]);
});
