/** Every function of the language checks its arguments, since models need not be type-checked. */
import { describe, expect, it } from "vitest";
import * as typed from "../../../models/language/protocol.ts";
import { isSchema } from "../../../models/language/schema-tree.ts";
import type { Any } from "../../laws/table-models.ts";

const language: Any = typed;
const { Schema: S, int, signed } = language;
const Vote = signed({ view: int(0, 1) });
const schemas = (role: object = {}) => ({
  parameters: S.Struct({}),
  roles: { node: { state: S.Struct({}), receives: { Go: {} }, ...role } },
});
const words = language.vocabulary(schemas());
const calls = language.linearizable(language.register(0), language.registerOf(int(0, 1)));
const reads = language.session("monotonic-reads", int(0, 1));
const files = language.fileSystem(["log", "copy"], int(0, 1));
const disk = files.initial({ log: [0] });
const [seen, yes] = [{ node: () => 0 }, () => true];
const call = { do: "read" };

/** All functions by name: those exported, and those that their results hold. */
const FUNCTIONS = new Map<string, (...given: unknown[]) => unknown>(
  Object.entries<Any>({
    "": language,
    "vocabulary.": words,
    "rules.": words.rules,
    "linearizable.": calls,
    "session.": reads,
    "files.": files,
  }).flatMap(([prefix, holder]) =>
    Object.entries<Any>(holder)
      .filter(([, value]) => typeof value === "function" && !isSchema(value))
      .map(([name, value]) => [prefix + name, value] as const),
  ),
);

/** A correct call of each function, with only the arguments that it requires. */
const CORRECT: Readonly<Record<string, readonly unknown[]>> = {
  add: [new Set(), 1],
  put: [new Map(), 1, 2],
  atLeast: [1, new Set()],
  atLeastVoters: [1, new Set()],
  each: [[1], 2],
  hasVoted: [new Set(), "node1"],
  dropVotes: [new Set(), { round: 1 }],
  contentsOf: [new Set()],
  highest: [new Set(), yes, yes],
  leaderOf: [0, ["node1"]],
  facts: [Vote, seen],
  consistent: [language.facts(Vote, seen), { unique: true }],
  sometimesHeld: [language.facts(Vote, seen)],
  remove: [new Set(), 1],
  oneOf: [{ stays: null }],
  equal: [1, 2],
  int: [0, 3],
  countdown: [3],
  list: [Vote, 2],
  signed: [{}],
  certificate: [Vote],
  mixedCertificate: [Vote, 2],
  passesFor: [Vote, Vote],
  position: [Vote],
  become: [{}],
  cite: ["5.2", () => null],
  deadline: [yes, yes],
  timeout: [yes, yes],
  ...Object.fromEntries(
    [
      "always",
      "alwaysStep",
      "sometimes",
      "atQuiescence",
      "noDeadlock",
      "alwaysPossible",
      "eventually",
      "infinitelyOften",
      "eventuallyAlways",
      "within",
    ].map((name) => [name, [seen, yes]]),
  ),
  leadsTo: [seen, yes, yes],
  temporal: [seen, "<>p", { p: yes }],
  refines: [{}, seen, yes],
  vocabulary: [schemas()],
  "vocabulary.to": ["node1", "Go"],
  "vocabulary.observe": [seen],
  "vocabulary.forEach": ["node", language.always(seen, yes)],
  "vocabulary.model": [{}],
  "rules.node": [{ Go: yes }],
  fileSystem: [["log"], int(0, 1)],
  "files.role": [{ state: S.Struct({}) }],
  "files.writeBack": [disk, { change: 0, torn: false }],
  "files.initial": [],
  ...Object.fromEntries(
    ["read", "create", "unlink", "fsync"].map((name) => [`files.${name}`, [disk, "log"]]),
  ),
  "files.write": [disk, "log", 1],
  "files.overwrite": [disk, "log", 0, 1],
  "files.truncate": [disk, "log", 0],
  "files.link": [disk, "log", "copy"],
  "files.rename": [disk, "log", "copy"],
  "files.fsyncDirectory": [disk, "."],
  logMapping: [{}, {}],
  termAt: [[1], 1],
  lastTerm: [[1]],
  commonLength: [[], []],
  logsAgree: [[], []],
  logsMatch: [[], []],
  isUpToDate: [{ lastIndex: 0, lastTerm: 0 }, []],
  appendAfter: [[], 0, []],
  register: [],
  queue: [],
  registerOf: [Vote],
  linearizable: [language.register(0), language.registerOf(Vote)],
  "linearizable.called": [calls.initial, "node1", call],
  "linearizable.answered": [calls.initial, "node1", 0],
  "linearizable.failed": [calls.initial, "node1"],
  "linearizable.gaveUp": [calls.initial, "node1"],
  session: ["monotonic-reads", int(0, 1)],
  "session.read": [reads.initial, "node1", 0],
  "session.wrote": [reads.initial, "node1", 0],
};

/** The positions of arguments that may have any type. */
const ANYTHING: Readonly<Record<string, readonly number[]>> = {
  add: [1],
  remove: [1],
  put: [1, 2],
  each: [1],
  equal: [0, 1],
  become: [0],
  logMapping: [0],
  "files.write": [2],
  "files.overwrite": [3],
  "linearizable.called": [2],
  "linearizable.answered": [2],
};

const ADVICE = /: write \S|; known: |: a whole number below/;

describe("a function of the language", () => {
  it("has a correct call in this test", () => {
    expect([...FUNCTIONS.keys()].toSorted()).toEqual(Object.keys(CORRECT).toSorted());
  });

  it.each(Object.entries(CORRECT))(
    "says what to write for a missing or mistyped argument: %s",
    (name, given) => {
      const called = FUNCTIONS.get(name)!;
      called(...given);
      for (const at of given.keys()) {
        expect(() => called(...given.slice(0, at)), `${at} arguments`).toThrow(ADVICE);
        if (!ANYTHING[name]?.includes(at))
          expect(() => called(...given.with(at, true)), `argument ${at}`).toThrow(ADVICE);
      }
    },
  );

  it.each<[string, ...unknown[]]>([
    ["countdown", 1, 3],
    ["list", Vote, 1, 3],
    ["certificate", Vote, [2]],
    ["passesFor", Vote, Vote, ["view"]],
    ["add", new Set(), 1, 2],
    ["each", "node1", 0],
    ["become", {}, [words.to("node1", "Go")]],
    ["vocabulary.to", new Set(["node1"]), "Go"],
    ["vocabulary.to", "node1", "node2", "Go"],
    ["vocabulary.observe", { node: "count" }],
    ["vocabulary.to", "node1", "Go", {}, words.to("node1", "Go")],
    ["vocabulary.observe", seen, seen],
    ["rules.node", { Go: yes }, { Go: yes }],
    ["always", seen, yes, yes],
    ["always", seen, yes, [yes]],
    ["always", seen, yes, language.always(seen, yes)],
    ["alwaysPossible", seen, yes, yes, yes],
    ["leadsTo", seen, yes, yes, yes],
    ["logsAgree", ["a"], ["b"]],
    ["register", int(0, 1)],
    ["queue", [1]],
    ["files.initial", { log: 1 }],
    ["linearizable", language.register(), language.registerOf(Vote)],
    ["session", "read-our-writes", int(0, 1)],
    ["vocabulary", schemas({ timers: { Go: {} } })],
    ["vocabulary", schemas({ timers: { Ask: {} }, requests: { Ask: {} } })],
    ["vocabulary", schemas({ durable: [], requests: { Restart: {} } })],
  ])("refuses what it would misread: %s (%#)", (name, ...given) => {
    expect(() => FUNCTIONS.get(name)!(...given)).toThrow(ADVICE);
  });

  it("accepts the extra arguments of callbacks, and absent values that have a meaning", () => {
    const { add, countdown, lastTerm, put, termAt } = language;
    expect([[1, 2], []].map(lastTerm)).toEqual([2, 0]);
    expect([lastTerm([3], 7), termAt([3], undefined)]).toEqual([3, 0]);
    expect([1, 2, 1].reduce(add, new Set())).toEqual(new Set([1, 2]));
    expect([2, 3].map(countdown)).toHaveLength(2);
    expect(put(undefined, "a", 1)).toEqual(new Map([["a", 1]]));
  });
});
