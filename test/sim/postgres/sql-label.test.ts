import { expect, test } from "vitest";
import { sqlLabel } from "../../../checks/sim/postgres/labels.ts";

test.for([
  [16, "INSERT … id"],
  [24, "INSERT INTO … RETURNING id"],
] as const)("SQL is shortened to %i characters between words", ([sql, label]) => {
  expect(sqlLabel("INSERT INTO users VALUES (1) RETURNING id", { sql, value: 0, rows: 0 })).toBe(
    label,
  );
});
