/** Tests that every refusal of a model ends in one shape, is printed once, and says what to write. */
import { spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { unwrapped } from "../support/unwrapped.ts";
import { root, strategosHere, temporaryFolder, write } from "./strategos.ts";
import { TALLY } from "./tally.ts";

const projectWith = (right: string, wrong: string): string => {
  const cwd = temporaryFolder();
  expect(TALLY).toContain(right);
  write(cwd, "tally.js", TALLY.replace(right, wrong));
  return cwd;
};

const THANKS = "Thanks: (node) => become(node)";
const TYPO = ['to(from, "Ack")', 'to(from, "Akc")'] as const;
const UNKNOWN_LIMIT = ["Click: 2", "Clik: 2"] as const;

it.each([
  [...TYPO, "server.Add sends Akc", "send Ack instead"],
  ['to(from, "Ack")', 'to("usr", "Ack")', "usr, which is no node", "the event's from"],
  [
    THANKS,
    "Thanks: (node) => become((node.count = 0, node))",
    "mutates state.count",
    "...node, count:",
  ],
  [THANKS, "Thanks: async (node) => become(node)", "is asynchronous", "remove async"],
  [THANKS, "Thanks: (node) => node", "expected null or become", "wrap the new state in become"],
  [THANKS, "Thanks: (node) => { become(node); }", "actual undefined", "on every path"],
  [THANKS, "Thanks: (node) => sometime(node)", "sometime is not defined", "declare or import"],
  [`${THANKS},`, "", "server has no rule for Thanks", "add one to the rules of server"],
  ["+ 1, waiting: false", "+ 1", "user.Ack returns has no field waiting", "return the whole state"],
  ["+ 1, waiting: false", "+ 1, wating: false", "unknown field wating", "acked, waiting"],
  [
    ", { amount: 1 }",
    "",
    "Add that user.Click sends has no field amount",
    '"Add", { amount: ... }',
  ],
  ["[become({ count: 0 })]", "become({ count: 0 })", "initial.server", "() => [become("],
  ["user[0] > 0", "user[1].n > 0", "property acks: it throws", "the name or index"],
  [...UNKNOWN_LIMIT, 'unknown name "Clik"', 'did you mean "Click"?'],
  ["Thanks: (node)", "Thank: (node)", 'unknown rule of server "Thank"', 'did you mean "Thanks"?'],
  ["export default ", "", "exports no model", "write export default model("],
  ["Thanks: (node) =>", "Thanks: (node) = >", "tally.js:", "correct tally.js:"],
])(
  "if %s is written as %s, the ending says so, and what to write",
  async (right, wrong, error, remedy) => {
    const cwd = projectWith(right, wrong);
    const { status, out } = await strategosHere(["check", "tally.js"], { cwd });
    const [headline, next] = unwrapped(out.slice(out.search(/^ERROR/m))).split(" next ");
    expect([status, headline, next]).toEqual([
      2,
      expect.stringContaining(error),
      expect.stringContaining(remedy),
    ]);
  },
);

it.each([
  ["check", TYPO],
  ["simulate", TYPO],
  ["cover", TYPO],
  ["bounds --param users=1..2", TYPO],
  ["check", UNKNOWN_LIMIT],
  ["simulate", UNKNOWN_LIMIT],
])("%s prints an error once if both outputs go to one file: %j", (command, [right, wrong]) => {
  const cwd = projectWith(right, wrong);
  const log = openSync(join(cwd, "log"), "w");
  const args = [join(root, "dist/checks/cli/main.js"), ...command.split(" "), "tally.js"];
  const { status } = spawnSync(process.execPath, args, { cwd, stdio: ["ignore", log, log] });
  closeSync(log);
  const starts = readFileSync(join(cwd, "log"), "utf8").match(/ERROR|^strategos:/gm);
  expect([status, starts]).toEqual([2, ["ERROR"]]);
});

it.each([TYPO, UNKNOWN_LIMIT])(
  "a program that reads standard error still gets one line: %s",
  async (right, wrong) => {
    const cwd = projectWith(right, wrong);
    const { out, err } = await strategosHere(["check", "tally.js", "--json"], { cwd });
    expect(err).toMatch(/^strategos: .*(Akc|Clik).*\n$/);
    expect(out).not.toContain("ERROR");
    expect((await strategosHere(["check", "tally.js"], { cwd })).err).toBe(err);
  },
);

it.for(["check", "check ."])("%s names the project's only model in a refusal", async (command) => {
  const cwd = projectWith(...UNKNOWN_LIMIT);
  const { out, status } = await strategosHere(command.split(" "), { cwd });
  expect([status, out]).toEqual([2, expect.stringMatching(/^ERROR +tally\.js/m)]);
});
