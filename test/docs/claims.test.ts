/**
 * Ties `docs/learn/claims.md` to the catalogue without a search: the result after each command must follow
 * from a pin, which the tests of the catalogue check, or from a table of a generated page.
 */
import type { Command } from "commander";
import { describe, expect, it } from "vitest";
import { expectationOf } from "../../checks/analyses/suite/expectation.ts";
import { programOf } from "../../checks/cli/program.ts";
import { modelsMeant } from "../../checks/io/loaders/topics.ts";
import { catalogue } from "../../models/index.ts";
import { isNightly } from "../support/tiers.ts";
import { pageAt } from "./page.ts";

const page = pageAt("docs/learn/claims.md");
const body = page.slice(page.indexOf("\n## "));
const claims = body.match(/^- .*(?:\n  .*)*/gm) ?? [];
const EVIDENCE = /^ {2}- `npx strategos ([^`]+)` (.+)$/gm;
const evidence = [...body.matchAll(EVIDENCE)].map(([, line = "", result = ""]) => ({
  line,
  result,
}));

const program = programOf("0", () => {});
for (const command of program.commands) command.action(() => {});

/** Parses a command line with the program's own options, but does not run it. */
const parsed = (line: string): Command => {
  const words = line.split(" ");
  program.parse(words, { from: "user" });
  return program.commands.find((command) => command.name() === words[0])!;
};

/** Every result that the page may state for a command, about one property at a time. */
const resultsOf = (line: string): readonly string[] => {
  const command = parsed(line);
  const [name = "", witness] = command.args;
  if (command.name() === "split-brain")
    return rowOf("split-brain", name).some((cell) => cell.startsWith("**two**"))
      ? ["elects two leaders"]
      : rowOf("split-brain", name).includes("unknown")
        ? []
        : ["elects on one side at most"];
  if (command.name() === "compare") {
    const [, messages, , , crashes] = rowOf("comparison", name);
    return [`needs ${messages} messages`, `tolerates ${crashes} crashes`];
  }
  const results = pinnedResults(name, command.opts());
  if (command.name() === "check") return results;
  return results.filter((result) => result.startsWith(`reaches \`${witness}\``));
};

const rowOf = (table: string, name: string): readonly string[] => {
  const row = new RegExp(`^\\| (\\[${name}\\].*) \\|$`, "m").exec(
    pageAt(`docs/generated/${table}.md`),
  );
  if (row === null) throw new Error(`${table} has no row for ${name}`);
  return row[1]!.split(" | ");
};

const pinnedResults = (
  name: string,
  { scenario, bug, ...others }: { readonly scenario?: string; readonly bug?: string },
): readonly string[] => {
  expect(others, "these options void the pin").toEqual({});
  const model = catalogue.find((entry) => entry.name === name)!;
  const options = bug === undefined ? { scenario: scenario! } : { bug };
  const chosen = bug === undefined ? scenario! : model.bugs[bug]!.in;
  expect(scenario ?? chosen).toBe(chosen);
  const { expect: pin, outOfReach = [] } = model.scenarios[chosen]!;
  expect(pin).toBeDefined();
  const { verdict, property } = expectationOf(model, options, chosen);
  const slow = isNightly(model, options) ? " (slow)" : "";
  if (verdict === "violated") return [`violates \`${property}\`${slow}`];
  if (verdict !== "holds-within-bounds") return [];
  return Object.entries(model.properties).flatMap(([one, { kind }]) => {
    const isInReach = !outOfReach.includes(one);
    if (kind === "sometimes") return [`${isInReach ? "" : "never "}reaches \`${one}\`${slow}`];
    return isInReach ? [`satisfies \`${one}\`${slow}`] : [];
  });
};

describe("the page of claims", () => {
  it("gives every claim its articles, one verdict, and commands unless it is not checked", () => {
    expect(claims.length).toBeGreaterThan(80);
    for (const claim of claims) {
      const verdicts = claim.match(/\*\*.*?\*\*/g)?.join("");
      expect(verdicts, claim).toMatch(/^\*\*(?:True|Partly true|False|Not checked)\.?\*\*$/);
      expect(claim).toMatch(/\([A-E](?:, [A-E])*\)/);
      expect(claim.match(EVIDENCE) === null, claim).toBe(claim.includes("**Not checked"));
    }
    expect(body.match(/npx strategos/g)).toHaveLength(evidence.length);
  });

  it("states for every command a result that is pinned", () => {
    for (const { line, result } of evidence) {
      const verb = result.split(" ")[0];
      const stated = result.replaceAll(" and `", `\n${verb} \``).split("\n");
      expect(resultsOf(line), line).toEqual(expect.arrayContaining(stated));
    }
  });

  it("has only Chinese terms that `list` understands", () => {
    const names = catalogue.map(({ name }) => name);
    const words = body.match(/\p{Script=Han}+/gu) ?? [];
    expect(words).toContain("脑裂");
    expect(words.filter((word) => modelsMeant(word, names).length === 0)).toEqual([]);
  });
});
