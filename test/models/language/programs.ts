/** Programs of system calls as models, and the crash states that the checker finds for them. */
import * as fc from "fast-check";
import { check } from "../../../checks/index.ts";
import {
  always,
  become,
  int,
  type Model,
  Schema as S,
  type Scenario,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { fs, type Node, type Path, PATHS, textOf } from "./power-loss.ts";

/** `mark` sets a durable field that is no file, as the litmus tests mark an answer to the user. */
export type Call =
  | readonly ["create" | "unlink" | "fsync", Path]
  | readonly ["write" | "truncate", Path, number]
  | readonly ["overwrite", Path, number, number]
  | readonly ["rename" | "link", Path, Path]
  | readonly ["fsyncDirectory", "d" | "e"]
  | readonly ["mark"];

export type Files = { readonly [P in Path]?: readonly number[] };

export const called = <N extends Node>(node: N, [name, ...given]: Call): N =>
  name === "mark"
    ? { ...node, marked: true }
    : (fs[name] as (node: N, ...given: unknown[]) => N)(node, ...given);

/** A host that runs each list of calls as one rule. `look` sees its files while it is down. */
export const programOf = (
  files: Files,
  rules: readonly (readonly Call[])[],
  faults: NonNullable<Scenario["faults"]>,
  look: (left: string) => boolean,
): Model => {
  const state = S.Struct({ step: int(0, rules.length), marked: S.Boolean });
  const { model, observe } = vocabulary({
    parameters: S.Struct({}),
    roles: { host: fs.role({ state, durable: ["marked"], timers: { Next: {} } }) },
  });
  const left = observe({
    host: (node, { up }) =>
      up ? null : textOf((path) => fs.read(node, path)) + (node.marked ? " !" : ""),
  });
  return model({
    name: "program",
    source: "a test",
    population: () => ({ host: 1 }),
    initial: { host: () => [become({ step: 0, marked: false, ...fs.initial(files) })] },
    rules: {
      host: {
        Next: (node) => {
          const next = rules[node.step]?.reduce(called, node);
          return next ? become({ ...next, step: node.step + 1 }) : null;
        },
        WriteBack: fs.writeBack,
      },
    },
    properties: { expected: always(left, ({ host }) => host[0] === null || look(host[0]!)) },
    scenarios: { only: { parameters: {}, faults } },
  });
};

/** All that a fault leaves, as `textOf` writes it, with ` !` after the mark. */
export const crashStatesOf = async (
  files: Files,
  rules: readonly (readonly Call[])[],
  fault: "crash" | "powerLoss" = "powerLoss",
): Promise<readonly string[]> => {
  const found = new Set<string>();
  const look = (left: string): boolean => found.add(left).size > 0;
  // The property collects the states that it sees, so it must not be probed on made-up ones.
  const program = programOf(files, rules, { [fault]: 1 }, look);
  const { verdict, problem } = await check(program, { probeProperties: false });
  if (verdict !== "holds-within-bounds") throw new Error(problem?.message ?? verdict);
  return [...found].toSorted();
};

export const FILES: Files = { "d/f": [0, 8], "e/g": [9] };

const anyPath = fc.constantFrom(...PATHS);

/** Valid programs on `FILES`. A call on a file that does not exist creates it instead. */
export const programs = (maxLength: number): fc.Arbitrary<readonly Call[]> =>
  fc
    .array(fc.tuple(fc.nat(11), anyPath, anyPath, fc.nat(2)), { minLength: 3, maxLength })
    .map((choices) => {
      let node = fs.initial(FILES);
      return choices.map(([kind, path, to, place], at) => {
        const length = fs.read(node, path)?.length;
        const append: Call = ["write", path, at + 1];
        const all: readonly Call[] = [
          ["create", path],
          append,
          append,
          length ? ["overwrite", path, place % length, at + 1] : append,
          ["truncate", path, Math.min(place, length ?? 0)],
          ["rename", path, to],
          [fs.read(node, to) === null ? "link" : "rename", path, to],
          ["unlink", path],
          ["fsync", path],
          ["fsync", path],
          ["fsyncDirectory", path[0] as "d" | "e"],
          ["mark"],
        ];
        const call = all[length === undefined ? 0 : kind]!;
        node = called(node, call);
        return call;
      });
    });
