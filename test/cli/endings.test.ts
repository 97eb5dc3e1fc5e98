/** Tests that the last lines of each command on a model can be read alone. */
import { expect, it, vi } from "vitest";
import { execute } from "../../checks/cli/execute.ts";
import { unwrapped } from "../support/unwrapped.ts";
import { counter } from "./counter.ts";
import { fixtureFolder, strategosHere, write } from "./strategos.ts";

const cwd = fixtureFolder();
const variant = (file: string, before: string, after: string) =>
  write(cwd, file, ...counter().map((line) => line.replace(before, after)));
write(cwd, "counter.ts", ...counter());
variant("lax.ts", "count < 4", "count < 99");
variant("narrow.ts", "int(0, 9)", "int(0, 1)");
variant("idle.ts", "one.includes(1) || one.includes(2)", "one.includes(8)");

/** Runs a command, and returns its exit status and the last paragraph of its report. */
const endOf = async (line: string) => {
  const { status, out } = await strategosHere(line.split(" "), { cwd });
  return [status, unwrapped(out.split("\n\n").at(-1)!)] as const;
};

it.each([
  ["check counter.ts", 0, /^PASS counter > few: .*, as expected .*covered most = 2;.* crashes/],
  ["check counter.ts --param most=1", 0, /^PASS (?!.*expected)/],
  ["check counter.ts --property low", 0, /not covered .*that --property leaves out/],
  ["check lax.ts", 0, /^PASS, 1 warning .* warning low may be unable to fail.* next correct low/],
  ["check counter.ts --scenario many --out out", 1, /^FAIL .*: low is violated(?!.*expected)/],
  ["check counter.ts --bug leaps", 0, /^EXPECTED FAILURE .*low is violated.* exit status is 0/],
  ["check lax.ts --bug leaps", 1, /^FAIL.*: not as expected of the bug leaps no violation/],
  ["check counter.ts --scenario three", 1, /^FAIL.* states: expected 5, actual 4 .*--update $/],
  ["check counter.ts --max-states 2", 3, /^INCOMPLETE .*--max-states 2.* low \(not decided\)/],
  ["check idle.ts", 1, /^INCOMPLETE.* moves is never met .*next /],
  ["check narrow.ts", 2, /^ERROR .* one\.Add: .*count.* next /],
  ["simulate idle.ts --runs 3", 0, /^PASS \(a sample\) .*no schedule has met moves/],
  ["witness idle.ts moves", 1, /^FAIL .*no run within these bounds meets moves.* next /],
  ["replay counter.ts --path 0.0.0 --bug leaps", 0, /^REPRODUCED .*low is violated/],
  [
    "replay counter.ts --path 0 --param most=7",
    1,
    /^NOT REPRODUCED .* check counter.ts .*most=7 $/,
  ],
  ["cover counter.ts", 0, /^PASS .*not covered one\.Clear never fires.* --out runs $/],
])("%s exits with %i, and ends with %s", async (line, status, ending) => {
  expect(await endOf(line)).toEqual([status, expect.stringMatching(ending)]);
});

it("messages on standard error come before the ending", async () => {
  let terminal = "";
  const spies = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, "write").mockImplementation((text) => {
      terminal += String(text);
      return true;
    }),
  );
  try {
    await execute({}, null, () => ({
      conclusion: "invalid",
      text: () => "evidence\n",
      errors: ["a defect"],
      ending: () => ({ subject: "model", result: "result" }),
    }));
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
  expect(terminal).toMatch(/^evidence\n\nstrategos: a defect\n.*ERROR.*model: result\n$/);
});
