/**
 * Guards against bugs in the symbolic interpreter: JavaScript itself repeats each path of a rule,
 * with real ids and the recorded answers, and must arrive at the same state and messages.
 */
import { alternativesOf } from "../../../../../models/language/one-of.ts";
import {
  type Context,
  equal,
  type NodeId,
  type OpaqueVotes,
  OpaqueVotesId,
  type Outcome,
} from "../../../../../models/language/protocol.ts";
import { getOrCreate, range } from "../../../../base/collections.ts";
import type { Fields } from "../../../../base/values.ts";
import type { LeaderLookup, NamedNode, Party } from "../automaton.ts";
import type { Cast } from "./cast.ts";
import type { DraftStep, FinishedPath } from "./outcomes.ts";

/** The concrete counterparts of the symbolic values of a path. */
export const nativeValuesOf = ({ cast, oracle }: FinishedPath) => {
  // In a native call, a set built from `empty` is a real set. So each threshold needs a value with
  // which the tests of that set have the path's results.
  const thresholds: Record<string, number> = {};
  for (const { set, known, threshold, isMet } of oracle.tests) {
    const { name, shift } = threshold;
    if (set === null && isMet && name !== null)
      thresholds[name] = Math.min(thresholds[name] ?? Infinity, known.length - shift);
  }

  const { leaders, answers } = oracle;
  const schedule = leaders.map(({ party, round, leader }) => [party.name, round, leader]);
  const { nodeOf, context } = getOrCreate(
    getOrCreate(NATIVE_CASTS, cast, () => new Map<string, NativeCast>()),
    JSON.stringify([schedule, thresholds]),
    () => nativeCastOf(cast, leaders, thresholds),
  );
  return { nodeOf, context, votes: replayingVotes(answers) };
};

type NativeCast = ReturnType<typeof nativeCastOf>;

const NATIVE_CASTS = new WeakMap<Cast, Map<string, NativeCast>>();

/** Returns the id that a named node has in a native call. */
export const nativeIdOf = ({ named }: Cast, name: NamedNode): NodeId =>
  named.get(name)!.id ?? (name as NodeId);

const nativeCastOf = (cast: Cast, lookups: readonly LeaderLookup[], thresholds: Fields) => {
  const { family, named } = cast;
  const nodeOf = (name: NamedNode): NodeId => nativeIdOf(cast, name);
  // The leader of round r must be at index r, so a node that leads several rounds is listed as often.
  const idsOf = (party: Party): readonly NodeId[] => {
    const leaders = lookups.filter((lookup) => lookup.party === party);
    const ids = range(Math.max(0, ...leaders.map(({ round }) => round)) + 2).map(
      (at) => (leaders.find(({ round }) => round === at)?.leader ?? `${party.name}${at}`) as NodeId,
    );
    const members = [...named.keys()].filter((name) => named.get(name) === party).map(nodeOf);
    return [...ids, ...members.filter((id) => !ids.includes(id))];
  };

  const unreached = [...family.sized].map((name) => [name, Number.MAX_SAFE_INTEGER] as const);
  const parameters = { ...family.constants, ...Object.fromEntries(unreached), ...thresholds };
  return { nodeOf, context: nativeContextOf(cast, idsOf, parameters) };
};

/** @param idsOf lists the nodes of a party that has any number of them. */
export const nativeContextOf = (
  cast: Cast,
  idsOf: (party: Party) => readonly NodeId[],
  parameters: Fields,
): Context => {
  const { family, parties, named } = cast;
  const nodes = Object.fromEntries(
    Object.keys(family.model.vocabulary.roles).map((name) => [
      name,
      parties.filter(({ role }) => role.name === name).flatMap((party) => party.id ?? idsOf(party)),
    ]),
  );
  const self = nativeIdOf(cast, "self");
  const peers = nodes[named.get("self")!.role.name]!.filter((id) => id !== self);
  const everyone = Object.values(nodes).flat();
  return { self, peers, nodes, everyone, parameters } as unknown as Context;
};

/** Returns a stand-in for every set of votes, which gives the recorded answers in order. */
const replayingVotes = (answers: readonly unknown[]): ReadonlySet<unknown> => {
  let next = 0;
  const answer = () => answers[next++] as boolean;
  const same = () => votes;
  const methods: OpaqueVotes = {
    add: same,
    dropVotes: same,
    contentsOf: same,
    atLeast: answer,
    atLeastVoters: answer,
    hasVoted: answer,
    highest: answer,
  };
  const votes: ReadonlySet<unknown> = Object.assign(new Set(), {
    [OpaqueVotesId]: methods,
    has: answer,
  });
  return votes;
};

/** Whether the result of a native call has the states and messages of a path's steps. */
export const matchesSteps = (
  result: Outcome<object> | null,
  steps: readonly DraftStep[],
): boolean => {
  const outcomes = alternativesOf(result);
  return (
    outcomes.length === steps.length &&
    outcomes.every(({ outcome }, at) => isStep(outcome, steps[at]!))
  );
};

const isStep = ({ state, sends }: Outcome<object>, step: DraftStep): boolean => {
  const votes = [...step.ownVotes.keys()].map(({ field }) => field);
  const isSent = ({ to, tag, payload }: (typeof sends)[number]): boolean =>
    to.length === 0 ||
    step.sends.some(({ message: { type, payload: expected, signed, mixed } }) => {
      const isSigned =
        !signed || hasFields((payload as Fields)[signed.field], signed.statement.contents, []);
      return (
        type.tag === tag && isSigned && hasFields(payload, expected, [signed?.field, mixed?.field])
      );
    });
  return hasFields(state, step.state, votes) && sends.every(isSent);
};

const hasFields = (actual: unknown, expected: object, except: readonly unknown[]): boolean =>
  Object.entries(expected).every(
    ([name, value]) =>
      except.includes(name) || equal((actual as Fields | undefined)?.[name], value),
  );
