/** Tests the checkers of echoes and of unique ids. */
import { expect, it } from "vitest";
import type { Json } from "../../../checks/results/trace.ts";
import { outcomeOf, pending, type Step } from "./histories.ts";

const echo = (value: Json, answer: Json): Step => ({ call: { do: "echo", value }, answer });
const id = (answer: Json): Step => ({ call: { do: "generate" }, answer });

it.each<[string, string, ...Step[]]>([
  ["equal values", "yes", echo({ a: 1, b: 2 }, { b: 2, a: 1 }), pending(echo(1, 1))],
  ["a value of another type", "wrong-echo 2", echo(1, 1), echo(1, "1")],
  ["no response", "vacuous", pending(echo(1, 1))],
])("an echo with %s is judged %s", async (_, outcome, ...steps) => {
  expect(await outcomeOf({ object: "echo" }, ...steps)).toBe(outcome);
});

it.each<[string, string, ...Step[]]>([
  ["values of different types", "yes", id(1), id("1"), id([1]), pending(id(1)), pending(id(1))],
  ["a repeated value", "duplicate 1 3", id(["n0", 1]), id(["n1", 1]), id(["n0", 1])],
  ["nothing to compare", "vacuous", id(1)],
])("ids with %s are judged %s", async (_, outcome, ...steps) => {
  expect(await outcomeOf({ object: "ids" }, ...steps)).toBe(outcome);
});
