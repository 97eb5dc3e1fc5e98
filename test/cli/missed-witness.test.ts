/** Tests bugs that break a witness (a `sometimes` property) by making it unreachable. */
import { describe, expect, it } from "vitest";
import { counter } from "./counter.ts";
import { reported, strategosHere as strategos, temporaryFolder, write } from "./strategos.ts";

const folder = temporaryFolder();
const bugOf = (rule: string): string =>
  `odd: { breaks: "moves", in: "few", length: 0, rules: { one: { Add: ${rule} } } }`;
write(folder, "stands.ts", ...counter({ bugs: bugOf("() => null") }));
write(folder, "leaps.ts", ...counter({ bugs: bugOf("leap") }));
/**
 * Adds a limit on an action that never occurs, so the check is vacuous although its reachability
 * property is met.
 */
const limited = (line: string): string =>
  line.replace("{ most: 2 }", "{ most: 2 }, limits: { Clear: 1 }");
write(folder, "limited.ts", ...counter({ bugs: bugOf("leap") }).map(limited));

describe("a bug that breaks a witness", () => {
  it("is as expected if the witness is never met", async () => {
    expect(await reported(["check", "stands.ts", "--bug", "odd"], { cwd: folder })).toMatchObject({
      status: 0,
      report: {
        verdict: "vacuous",
        conclusion: "passed",
        properties: expect.arrayContaining([
          expect.objectContaining({ name: "moves", status: "not-met" }),
        ]),
      },
    });
    const all = await strategos(["check", "--all", "stands.ts"], { cwd: folder });
    expect(all.out).toMatch(/^ok +counter --bug odd +vacuous/m);
    const simulated = ["simulate", "stands.ts", "--bug", "odd", "--runs", "9"];
    expect((await strategos(simulated, { cwd: folder })).status).toBe(0);
  });

  it.each([
    ["leaps.ts", "verdict: expected vacuous, actual holds-within-bounds"],
    ["limited.ts", "moves: expected not-met, actual met"],
  ])("is not as expected if the witness is met, %s", async (file, difference) => {
    const { status, out } = await strategos(["check", file, "--bug", "odd"], { cwd: folder });
    expect(out).toContain(difference);
    expect(status).toBe(1);
  });
});
