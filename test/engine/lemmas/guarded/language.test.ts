/** The interpreter of lemmas follows every helper of `strategos/model` that a rule can call. */
/* oxlint-disable prefer-rest-params -- The use of `arguments` is a subject. */
import { expect, it } from "vitest";
import * as language from "../../../../models/language/protocol.ts";
import { int, list, NodeId, Schema as S } from "../../../../models/language/protocol.ts";
import type { Any } from "../../../laws/table-models.ts";
import { compareOnAllInputs, IDS, type Precision, type Program } from "./all-inputs.ts";

// Wrong calls are examples too, so the helpers go without their types.
const { add, appendAfter, atLeast, atLeastVoters, become, cite, commonLength, contentsOf }: Any =
  language;
const { counter, deadline, dropVotes, each, empty, equal, hasVoted, highest, isUpToDate }: Any =
  language;
const { lastTerm, leaderOf, lock, logsAgree, logsMatch, oneOf, put, queue, register }: Any =
  language;
const { remove, termAt, timeout }: Any = language;
const { to }: Any = language.vocabulary({
  parameters: S.Struct({}),
  roles: { node: { state: S.Struct({}), receives: { Ping: {} } } },
});

const Term = int(1, 2);
const LOGS = { log: list(Term, 2), other: list(S.Struct({ term: Term }), 2), at: int(0, 3) };
const COLLECTIONS = {
  set: S.ReadonlySet(int(0, 1)),
  map: S.optional(S.ReadonlyMap({ key: int(0, 1), value: int(0, 1) })),
  log: list(int(0, 2), 2),
};
const VOTES = {
  votes: S.ReadonlySet(S.Struct({ by: NodeId, value: int(0, 1) })),
  from: NodeId,
  at: int(0, 2),
};

const REGISTER = register(0);
const QUEUE = queue();
const tick = ({ at }: Any) => become({ at: at + 1 });
const left = ({ at }: Any) => (at === 3 ? null : at);

type Example = readonly [fields: S.Struct.Fields, program: Program, precision?: Precision];

/** Each title starts with the name of an export. */
const EXAMPLES: Record<string, Example> = {
  add: [COLLECTIONS, ({ set, log }) => add(set, log.length)],
  "add as the callback of reduce": [COLLECTIONS, ({ set, log }) => log.reduce(add, set)],
  appendAfter: [LOGS, ({ log, other, at }) => appendAfter(log, at, other)],
  atLeast: [VOTES, ({ votes, at }) => [atLeast(at, votes), atLeast(at, votes, 1)]],
  atLeastVoters: [VOTES, ({ votes, at }) => atLeastVoters(at, votes)],
  become: [VOTES, ({ from, at }) => become({ at }, to(from, "Ping", { at }), to(IDS, "Ping"))],
  cite: [LOGS, cite("5.2", (input: Any) => tick(input))],
  commonLength: [LOGS, ({ log, other }) => commonLength(log, other)],
  contentsOf: [VOTES, ({ votes, at }) => atLeast(at, contentsOf(votes), 1)],
  counter: [
    LOGS,
    ({ at }) => counter.apply(1, at > 0 ? { do: "add", amount: at } : { do: "read" }),
  ],
  deadline: [LOGS, deadline(left, tick)],
  dropVotes: [VOTES, ({ votes, at }) => dropVotes(votes, { value: at })],
  each: [COLLECTIONS, ({ set, log }) => [each(set, 0), each(log, set.size), each(IDS, undefined)]],
  "each with records as keys": [LOGS, ({ other, at }) => each(other, at)],
  "each without a value, or without keys": [
    LOGS,
    ({ log, at }) => (at === 0 ? each(log) : each(at === 1 ? at : log, 0)),
  ],
  empty: [LOGS, ({ at }) => [empty.has(at), add(empty, at)]],
  equal: [COLLECTIONS, ({ set, log }) => equal(set, new Set(log))],
  hasVoted: [VOTES, ({ votes, from, at }) => [hasVoted(votes, from), hasVoted(votes, from, at)]],
  highest: [
    VOTES,
    ({ votes }) =>
      highest(
        votes,
        ({ value }: Any) => value,
        (value: number) => value,
      ),
  ],
  isUpToDate: [LOGS, ({ log, at }) => isUpToDate({ lastIndex: at, lastTerm: 1 }, log)],
  lastTerm: [LOGS, ({ log, other }) => [lastTerm(log), lastTerm(other)]],
  leaderOf: [LOGS, ({ at }) => leaderOf(at - 1, IDS)],
  lock: [LOGS, ({ log, at }) => lock.apply(at > 0, { do: log.length > 0 ? "acquire" : "release" })],
  logsAgree: [LOGS, ({ log, other }) => logsAgree(log, other)],
  logsMatch: [LOGS, ({ log, other }) => logsMatch(log, other)],
  oneOf: [
    LOGS,
    ({ at }) => oneOf({ low: at > 0 ? become({ at }) : null, high: at > 1 ? become({}) : null }),
    "one of several",
  ],
  put: [COLLECTIONS, ({ map, log }) => put(map, log.length, 1)],
  queue: [
    LOGS,
    ({ log, at }) => QUEUE.apply(log, at > 0 ? { do: "enqueue", value: at } : { do: "dequeue" }),
  ],
  register: [
    LOGS,
    ({ at }) =>
      ["read", "write", "compare-and-set"].map((name) =>
        REGISTER.apply(at, { do: name, value: 7, from: 1, to: 8 }),
      ),
  ],
  remove: [COLLECTIONS, ({ set, map, log }) => [remove(set, log[0]), map && remove(map, log[0])]],
  "remove as the callback of reduce": [COLLECTIONS, ({ set, log }) => log.reduce(remove, set)],
  termAt: [LOGS, ({ log, other, at }) => [termAt(log, at), termAt(other, at)]],
  "termAt with an absent index": [LOGS, ({ log, at }) => termAt(log, log[at])],
  "termAt without an index, or with a text": [
    LOGS,
    ({ log, at }) => (at === 0 ? termAt(log) : termAt(log, at === 1 ? "1" : at)),
  ],
  timeout: [LOGS, timeout(left, tick)],
};

/** The other exports, by the reason why symbolic graphs never meet them in a rule. */
const OUTSIDE_RULES = {
  "marks for the checker":
    "BoundsId ClientEventsId CountdownId FileCallId OpaqueVotesId PeerId PositionId SignedId",
  schemas:
    "NodeId Peer Schema StoreVersion certificate countdown int list mixedCertificate passesFor position signed",
  properties:
    "always alwaysPossible alwaysStep atQuiescence consistent eventually eventuallyAlways facts " +
    "infinitelyOften leadsTo noDeadlock refines sometimes sometimesHeld temporal within",
  "histories, which symbolic graphs lack": "linearizable registerOf session",
  "other declarations": "logMapping vocabulary",
  "a state with unbounded lists, which is refused before any rule runs": "fileSystem",
};

it("every export has an example, or a reason why no rule calls it", () => {
  const covered = new Set(Object.keys(EXAMPLES).map((title) => title.split(" ")[0]!));
  const others = Object.values(OUTSIDE_RULES).flatMap((names) => names.split(" "));
  expect([...covered, ...others].toSorted()).toEqual(Object.keys(language).toSorted());
});

it.each(Object.entries(EXAMPLES))(
  "%s gives what Node gives",
  (_, [fields, program, precision = "exact"]) => {
    expect(compareOnAllInputs(fields, program)).toBe(precision);
  },
);

const countOf: Any = function () {
  return arguments.length;
};

it("a helper sees how many arguments it gets, also as a callback and in an arrow function", () => {
  const inArrow: Any = function () {
    const count = () => arguments.length;
    return count() + 10 * countOf();
  };
  const program: Program = ({ log }) => [countOf(undefined), log.map(countOf), inArrow(1, 2)];
  expect(compareOnAllInputs(LOGS, program)).toBe("exact");
});

it("the interpreter gives up on any other use of arguments", () => {
  const firstOf: Any = function () {
    return arguments.length > 0 ? arguments[0] : null;
  };
  expect(() => compareOnAllInputs(LOGS, ({ at }) => firstOf(at))).toThrow("it reads arguments");
});
