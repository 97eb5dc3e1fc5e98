import { describe, expect, it } from "vitest";
import { htmlOf } from "../../checks/reports/html.ts";
import { violations } from "../semantics/explanation/violations.ts";
import { pageOf } from "./views.ts";

/** Maximum size of an HTML report in bytes; most of it is the bundled script. */
const MAX_BYTES = 240_000;

describe("the page of a counterexample", () => {
  it.each(violations)("is small enough for an e-mail: %s", async (_, model, choice) => {
    const { length } = Buffer.from(htmlOf(await pageOf(model, choice)));
    expect(length).toBeGreaterThan(40_000);
    expect(length).toBeLessThan(MAX_BYTES);
  });
});
