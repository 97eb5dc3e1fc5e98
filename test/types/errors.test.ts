import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";

const root = fileURLToPath(new URL("../..", import.meta.url));
const register = `
  import { linearizable, register, registerOf } from "${root}models/language/protocol.ts";`;

/** Each case is one type error in a toy voter model, with the expected compiler message. */
const mistakes = [
  {
    title: "names the message that has no rule",
    code: `rules.voter({ Ask: () => null, Timeout: () => null, Abstain: () => null });`,
    says: "Property 'Stop' is missing",
  },
  {
    title: "names the timer that has no rule",
    code: `rules.voter({ Ask: () => null, Stop: () => null, Abstain: () => null });`,
    says: "Property 'Timeout' is missing",
  },
  {
    title: "names the request that has no rule",
    code: `rules.voter({ Ask: () => null, Stop: () => null, Timeout: () => null });`,
    says: "Property 'Abstain' is missing",
  },
  {
    title: "names the message that no role receives",
    code: `to([], "Veto", {});`,
    says: `'"Veto"' is not assignable to parameter of type '"Ask" | "Stop"'`,
  },
  {
    title: "names the phase that the schema lacks, and the one that may be meant",
    code: `rules.voter({ ...voter, Stop: cite("1", () => become({ phase: "bond" })) });`,
    says: `Type '"bond"' is not assignable to type '"bound" | "free"'. Did you mean '"bound"'?`,
  },
  {
    title: "names the field that the schema lacks",
    code: `rules.voter({ ...voter, Stop: (node) => become({ ...node, fase: "bound" }) });`,
    says: "is not assignable to type '\"bound\" & NotInTheSchema'",
  },
  {
    title: "names the role that receives a message, and the one that does not",
    code: `
      const { rules: { teller }, to: tell } = vocabulary({
        parameters: S.Struct({}),
        roles: {
          teller: { state: S.Struct({}), requests: { Speak: {} } },
          hearer: { state: S.Struct({}), receives: { News: {} } },
        },
      });
      teller({ Speak: (node, _, { nodes }) => become(node, tell(nodes.hearer, "News")) });
      teller({ Speak: (node, _, { nodes }) => become(node, tell(nodes.teller, "News")) });`,
    says: `'NodesOf<"teller">' is not assignable to parameter of type 'NodeId | NodesOf<"hearer">'`,
  },
  {
    title: "says what a rule for restarts needs",
    code: `rules.voter({ ...voter, Restart: (node) => become(node) });`,
    says: "is not assignable to type 'OnlyWithDurableFields'",
  },
  {
    title: "says why a message has no field `from`",
    code: `vocabulary({ parameters: S.Struct({}), roles: {
      node: { state: S.Struct({}), receives: { Vote: { from: int(0, 1) } } },
    } });`,
    says: "ReservedForTheSender",
  },
  {
    title: "says why a message in synchronous rounds has no field `round`",
    code: `vocabulary({ parameters: S.Struct({}), synchronous: true, roles: {
      node: { state: S.Struct({}), receives: { Vote: { round: int(0, 1) } } },
    } });`,
    says: "ReservedInSynchronousRounds",
  },
  {
    title: "names the property that a bug cannot break",
    code: `model({ ...body, bugs: { hasty: { breaks: "bond", in: "small", length: 1 } } });`,
    says: `Type '"bond"' is not assignable to type '"bound"'`,
  },
  {
    title: "names the calls that a shared object has",
    code: `${register}
      const { called, initial } = linearizable(register(0), registerOf(int(0, 3)));
      to([], called(initial, [] as never, { do: "reed" }) && "Stop");`,
    says: `Type '"reed"' is not assignable to type '"compare-and-set" | "read" | "write"'`,
  },
  {
    title: "says that a shared object has other values than its schemas",
    code: `${register}
      linearizable(register("none"), registerOf(int(0, 3)));`,
    says: "Type 'string' is not assignable to type 'number'",
  },
] as const;

const source = (code: string): string => `
  import { Schema as S } from "@effect/schema";
  import { always, become, cite, int, vocabulary } from "${root}models/language/protocol.ts";
  export const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({ voters: int(1, 5) }),
    roles: {
      voter: {
        state: S.Struct({ phase: S.Literal("free", "bound") }),
        receives: { Ask: { term: int(0, 3) }, Stop: {} },
        timers: { Timeout: {} },
        requests: { Abstain: {} },
      },
    },
  });
  export const voter = rules.voter({
    Ask: cite("1", () => null),
    Stop: () => null,
    Timeout: () => null,
    Abstain: () => null,
  });
  export const body = {
    name: "vote",
    source: "Nobody 2001",
    population: () => ({ voter: 3 }),
    initial: { voter: () => [become({ phase: "free" as const })] },
    rules: { voter },
    properties: { bound: always(observe({ voter: ({ phase }) => phase }), () => true) },
    scenarios: { small: { parameters: { voters: 3 } } },
  };
  ${code}
`;

describe("the compiler", () => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-types-"));
  let output = "";

  beforeAll(() => {
    symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
    const sources = ["", ...mistakes.map(({ code }) => code)].map(source);
    sources.forEach((text, index) => writeFileSync(join(folder, `case${index}.mts`), text));
    const tsconfig = { extends: join(root, "tsconfig.json"), include: ["*.mts"] };
    const compilerOptions = {
      rootDir: "/",
      rewriteRelativeImportExtensions: false,
      allowImportingTsExtensions: true,
    };
    writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ ...tsconfig, compilerOptions }));
    output = compile(folder);
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const errorsOf = (index: number): string[] =>
    output.split(/\n(?=\S)/).filter((error) => error.startsWith(`case${index}.mts(`));

  it("accepts the correct model, and reports exactly one error per case", () => {
    expect(errorsOf(0)).toEqual([]);
    expect(output.trim().split(/\n(?=\S)/)).toHaveLength(mistakes.length);
  });

  it.each(mistakes.map((mistake, index) => ({ ...mistake, index })))("$title", (mistake) => {
    expect(errorsOf(mistake.index + 1)).toEqual([expect.stringContaining(mistake.says)]);
  });
});

/** Runs tsc, which is expected to fail, and returns its output. */
const compile = (folder: string): string => {
  const compiler = join(root, "node_modules/typescript/bin/tsc");
  try {
    return execFileSync(process.execPath, [compiler, "-p", folder, "--pretty", "false"], {
      cwd: folder,
      encoding: "utf8",
    });
  } catch (error) {
    return String(Object(error).stdout);
  }
};
