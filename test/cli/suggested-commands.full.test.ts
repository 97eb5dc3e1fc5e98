/** Tests that no advice leads to a refusal, by running each command that a report prints. */
import { expect, it, onTestFinished, vi } from "vitest";
import { counter } from "./counter.ts";
import { strategosHere, temporaryFolder, write } from "./strategos.ts";
import { TALLY } from "./tally.ts";

const project = (): string => {
  const cwd = temporaryFolder();
  write(cwd, "package.json", '{ "type": "module" }');
  write(cwd, "tally.ts", TALLY);
  write(cwd, "counter.ts", ...counter());
  return cwd;
};

const run = (line: string, cwd: string) => {
  const words = line.match(/'[^']*'|\S+/g)?.map((word) => word.replaceAll("'", "")) ?? [];
  return strategosHere(words, { cwd });
};

const commandsIn = (text: string): readonly string[] =>
  [...text.matchAll(/npx strategos (.*?)(?: writes one)?$/gm)].map(([, line = ""]) => line);

it.each([
  "check tally.ts",
  "check tally.ts --fault drop=1 --property counted",
  "check tally.ts --fault drop.Add=1 --fault crash.user=1",
  "check tally.ts --fault duplicate=1 --verbose",
  "check tally.ts --fault duplicate=1 --max-states 3",
  "check tally.ts --param users=2 --out saved",
  "check tally.ts --max-states 3",
  "check tally.ts --mutate",
  "check tally.ts --all",
  "check counter.ts",
  "check counter.ts --bug leaps --samples",
  "check counter.ts --scenario three",
  "check counter.ts --all",
  "simulate tally.ts --param users=2 --verbose",
  "witness tally.ts acks --verbose",
  "cover tally.ts",
  "bounds tally.ts",
  "bounds tally.ts --param users=1..2",
  "replay tally.ts --path 0 --fault duplicate=1",
  "conform tally.ts",
  "conform bosco",
  "check two-phase-commit",
  "check paxos --bug promises-in-silence",
  "bounds oral-messages --nodes 3..4 --traitors 1..1",
])("the commands that %s prints are accepted, and so are those that they print", async (line) => {
  const printedBy = async (command: string, cwd: string) => {
    const { status, out, err } = await run(command, cwd);
    if (command !== line) expect([0, 1, 3], `${command}\n${err}`).toContain(status);
    return commandsIn(out + err);
  };

  const first = await printedBy(line, project());
  expect(first).not.toEqual([]);
  for (const command of new Set(first)) {
    // Each gets a folder of its own, since two of them may write to the same place.
    const cwd = project();
    await run(line, cwd);
    // A command of `init` is followed by advice for the code that the user has yet to write.
    const [second] = await printedBy(command, cwd);
    if (second !== undefined && !command.startsWith("init")) await printedBy(second, cwd);
  }
});

it("each violation of a trial has a row, and a command that shows it", async () => {
  vi.stubEnv("STRATEGOS_TRIAL_SECONDS", "60");
  onTestFinished(() => void vi.unstubAllEnvs());
  const cwd = project();
  const { status, out } = await run("check tally.ts", cwd);
  expect([status, out.slice(out.indexOf("PASS"))]).toMatchInlineSnapshot(`
    [
      0,
      "PASS  tally > small: no violation in any of 12 states
      bounds      users = 1; Click ≤ 2; messages in any order; no faults
      also holds  with Click: 3, drop: 1 or crash: 1
      breaks      with duplicate: 1 (counted)
      breaks      with users = 2 (counted)
      note        server.Thanks never has an effect
      next        npx strategos check tally.ts --fault duplicate=1
                  npx strategos check tally.ts --param users=2
    ",
    ]
  `);
  for (const command of commandsIn(out))
    expect((await run(command, cwd)).out).toMatch(/FAIL .* counted is violated/);
});

it.each([
  ["witness tally.ts acks --update", "strategos check --all --update"],
  ["check tally.ts --deviations 2", "strategos simulate WORLD --deviations"],
])("%s names the mode in which another command takes the option", async (line, meant) => {
  expect((await run(line, project())).err).toContain(`it belongs to "${meant}"`);
});
