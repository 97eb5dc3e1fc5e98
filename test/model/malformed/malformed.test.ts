/**
 * Whatever a module hands over in place of a part of a model, it is answered with a verdict or with
 * one line that says where it is wrong: never as a mistake of the program, and never with a stack.
 */
import { describe, expect, it } from "vitest";
import type { Adapter } from "../../../impl/adapter.ts";
import { check, conform } from "../../../checks/index.ts";
import type { Model } from "../../../models/language/protocol.ts";
import oralMessages from "../../../models/traitors/oral-messages.ts";
import { strategosHere, temporaryFolder, write } from "../../cli/strategos.ts";
import { askers, questions } from "../../analyses/conform/toys.ts";
import { sized } from "../../support/night.ts";
import { oddities } from "./replaced.ts";
import { whole } from "./whole.ts";

const folder = temporaryFolder();
write(folder, "odd.ts", "export default globalThis.handedOver;");

const SOME = ["--max-states", "1000"];
const COMMANDS = {
  whole: [
    ["check", "odd.ts", ...SOME],
    ["check", "odd.ts", "--scenario", "faulty", ...SOME],
    ["check", "odd.ts", "--bug", "greedy", ...SOME],
    ["list", "odd.ts"],
    ["simulate", "odd.ts", "--runs", "3"],
    ["bounds", "odd.ts", "--param", "most=1", "--param", "clients=1..2", ...SOME],
  ],
  rounds: [
    ["check", "odd.ts", ...SOME],
    ["check", "odd.ts", "--method", "composition"],
    ["scenes", "odd.ts", ...SOME],
    ["list", "odd.ts"],
    ["bounds", "odd.ts", "--nodes", "3..3", "--traitors", "0..1"],
  ],
};

/** Of what a command says where it is not one line, or speaks of our own code. */
const faultOf = async (command: readonly string[]): Promise<string | null> => {
  const { status, err } = await strategosHere(command, { cwd: folder });
  const isTold = status !== 2 || /^strategos: [^\n]+\n$/.test(err);
  const isOurs = status === 70 || / is not (?:a function|iterable)/.test(err);
  return isTold && !isOurs ? null : `${command.join(" ")}: ${err.slice(0, 300)}`;
};

/** Whoever calls the library gets a report, or an error that is meant for them. */
const errorOf = (model: unknown): Promise<string | null> =>
  check(model as Model, { maxStates: 10 }).then(
    () => null,
    ({ name, message }: Error) => (name === "UsageError" ? null : `check(): ${name}: ${message}`),
  );

it.each([
  ["all that a model can have outside of rounds", whole, COMMANDS.whole],
  ["all that a model can have in rounds", oralMessages, COMMANDS.rounds],
] as const)("%s may be something else", async (_, model, commands) => {
  const faults: string[] = [];
  // Each with one of the commands in turn; by day one in 23.
  const some = oddities(model).filter((__, at) => at % sized(23, 1) === 0);
  for (const [at, { what, odd }] of some.entries()) {
    const given = odd();
    Reflect.set(globalThis, "handedOver", given);
    const found = [await errorOf(given), await faultOf(commands[at % commands.length]!)];
    faults.push(...found.flatMap((fault) => (fault === null ? [] : [`${what}: ${fault}`])));
  }
  expect(some.length).toBeGreaterThan(sized(20, 500));
  expect(faults).toEqual([]);
});

describe("an adapter", () => {
  it("may be something else, whichever part of it", async () => {
    const model = questions(1, 1, 1);
    const faults: string[] = [];
    for (const { what, odd } of oddities(askers))
      for (const random of sized([{}], [{}, { random: { runs: 3 } }]))
        await conform(model, odd() as Adapter, random).catch(({ name, message }: Error) => {
          if (name !== "UsageError" || message.includes("\n")) faults.push(`${what}: ${message}`);
        });
    expect(faults).toEqual([]);
  });

  it.each([
    [{ role: {} }, 'the implementation: unknown part "role"; did you mean "roles"?'],
    [null, "the implementation: expected { roles }, actual null"],
    [
      { roles: { asker: () => null, answerer: "model" } },
      "the implementation of role asker starts no node with take() and state(), but gives null",
    ],
    [
      { roles: { asker: async () => Promise.reject(new Error("no")), answerer: "model" } },
      "role asker starts no node with take() and state(), but gives a promise",
    ],
  ])("is told in one sentence what is wrong with it, %#", async (odd, message) => {
    await expect(conform(questions(1), odd as unknown as Adapter)).rejects.toThrow(message);
  });
});
