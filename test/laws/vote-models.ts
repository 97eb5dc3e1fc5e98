/**
 * Generates small quorum models whose learners count votes, and sometimes use them in ways that
 * `countsVotes` must detect.
 */
import * as language from "../../models/language/protocol.ts";
import {
  add,
  become,
  empty,
  int,
  type Model,
  NodeId,
  Schema as S,
  signed,
} from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import { KINDS } from "./table-models.ts";
import type { Any } from "./table-models.ts";

export const HAZARDS = [
  "counts all values",
  "the first voter counts twice",
  "needs the exact number",
  "answers the last voter",
  "starts anew after a quorum",
  "waits to be ready",
  "does not count again when ready",
  "a timer reads the votes",
  "a timer clears the votes",
  "a property reads the votes",
  "a property reads the inbox",
  "the history reads the votes",
  "a voter votes twice",
  "a voter addresses one learner",
  "a voter is counted for each value",
  "learners vote too",
  "votes are obsolete after the decision",
  "votes are durable",
  "a property reads the votes and the inbox",
  "votes are thrown away until it is ready",
  "forwarded votes are obsolete",
  "what the first voter sends is obsolete",
] as const;

export interface VoteSpec {
  readonly holds: "nodes" | "records" | "signed";
  readonly voters: number;
  readonly learners: number;
  readonly quorum: number;
  readonly values: number;
  readonly hazards: readonly (typeof HAZARDS)[number][];
  readonly kinds: readonly (typeof KINDS)[number][];
  readonly scenario: object;
  /** What a learner does with a vote that completes no quorum. Default: it stores the vote. */
  readonly belowQuorum?: "declines" | "discards";
  /** Whether a learner's timer flips a bit until it decides, so that it is not quiescent before. */
  readonly polls?: boolean;
}

export const randomVotes = (prng: Prng): VoteSpec => {
  const holds = prng.pick(["nodes", "records", "signed"] as const);
  const traitors = prng.chance(holds === "signed" ? 0.7 : 0.3) ? 1 : 0;
  const hazards = Array.from({ length: prng.pick([0, 1, 1, 2, 3]) }, () => prng.pick(HAZARDS));
  if (holds === "signed" && prng.chance(0.5)) hazards.push("a voter addresses one learner");
  const voters = traitors > 0 ? prng.pick([1, 2, 2]) : prng.pick([2, 3]);
  const faults = prng.pick([
    { crash: { learner: 1 }, restart: 1 },
    { crash: 1 },
    { crashMidStep: 1 },
  ]);
  return {
    holds,
    voters,
    learners: voters === 1 ? 2 : prng.pick([1, 2]),
    quorum: prng.pick([1, 2, 2, 2, 3]),
    values: holds === "nodes" ? 1 : prng.pick([1, 2]),
    hazards,
    kinds: [...new Set([prng.pick(KINDS), prng.pick(KINDS)])],
    scenario: {
      parameters: { traitors },
      network: prng.pick(["bag", "bag", "bag", "set", "fifo", "latest"]),
      ...(prng.chance(0.25) && { faults, ...(prng.chance(0.2) && { resetsLinks: true }) }),
      accepts: ["unnoticed-crash"],
    },
  };
};

const vocabularyOf = ({ holds, values, hazards, polls }: VoteSpec): Any => {
  const value = int(0, values - 1);
  const Vote = signed({ value });
  const held = { nodes: NodeId, records: S.Struct({ by: NodeId, value }), signed: Vote }[holds];
  const state = {
    decided: S.NullOr(value),
    ready: S.Boolean,
    round: int(0, 2),
    ...(polls && { bit: S.Boolean }),
  };
  return language.vocabulary({
    parameters: S.Struct({ traitors: int(0, 1) }),
    history: S.Struct({ mixed: S.Boolean }),
    roles: {
      voter: {
        state: S.Struct({ votes: int(0, 2), thanked: S.Boolean }),
        requests: { Cast: { value, whom: int(0, 1) } },
        receives: hazards.includes("answers the last voter") ? { Thanks: {} } : {},
      },
      learner: {
        state: S.Struct({ ...state, votes: S.ReadonlySet(held as Any) }),
        durable: ["decided", "round", ...(hazards.includes("votes are durable") ? ["votes"] : [])],
        timers: { Timeout: {} },
        receives: { Vote: { nodes: {}, records: { value }, signed: { vote: Vote } }[holds] },
      },
    },
  } as Any);
};

const castOf = (vote: Any) => (typeof vote === "string" ? { by: vote, value: 0 } : vote);

const isIgnored = (
  hazards: VoteSpec["hazards"],
  from: string,
  by: string,
  { nodes }: Any,
): boolean =>
  (hazards.includes("forwarded votes are obsolete") && from !== by) ||
  (hazards.includes("what the first voter sends is obsolete") && from === nodes.voter[0]);

const learnerOf = ({ holds, quorum, hazards, belowQuorum, polls }: VoteSpec, to: Any) => {
  const has = (hazard: VoteSpec["hazards"][number]): boolean => hazards.includes(hazard);
  const count = (node: Any, value: number, { nodes }: Any, ...sends: Any[]) => {
    const same = [...node.votes]
      .map(castOf)
      .filter((vote) => vote.value === value || has("counts all values"));
    const extra =
      has("the first voter counts twice") && same.some(({ by }) => by === nodes.voter[0]);
    const weight = same.length + Number(extra);
    const isEnough = has("needs the exact number") ? weight === quorum : weight >= quorum;
    if (!isEnough || !node.ready) return become(node);
    const round = node.round + 1;
    const isLast = round === 2 || !has("starts anew after a quorum");
    return become({ ...node, round, votes: empty, decided: isLast ? value : null }, ...sends);
  };
  const Vote = (node: Any, { from, vote, value = vote?.value ?? 0 }: Any, context: Any) => {
    const by = vote?.by ?? from;
    const isKnown = [...node.votes]
      .map(castOf)
      .some(
        (cast) =>
          cast.by === by && (cast.value === value || !has("a voter is counted for each value")),
      );
    if (isKnown || node.decided !== null || isIgnored(hazards, from, by, context)) return null;
    if (!node.ready && has("votes are thrown away until it is ready")) return become(node);
    const votes = add(node.votes, holds === "nodes" ? by : { by, value });
    if (belowQuorum !== undefined && votes.size < quorum)
      return belowQuorum === "declines" ? null : become(node);
    const thanks = has("answers the last voter") && context.nodes.voter.includes(by);
    return count({ ...node, votes }, value, context, ...(thanks ? [to(by, "Thanks")] : []));
  };
  const Timeout = (node: Any, _: Any, context: Any) => {
    if (node.decided !== null) return null;
    if (!node.ready) {
      const ready = { ...node, ready: true };
      return has("does not count again when ready") ? become(ready) : count(ready, 0, context);
    }
    if (polls) return become({ ...node, bit: !node.bit });
    if (has("a timer reads the votes") && node.votes.size === 1)
      return become({ ...node, decided: 0 });
    return has("a timer clears the votes") ? become({ ...node, votes: empty }) : null;
  };
  return { Vote, Timeout };
};

const observationOf = ({ hazards }: VoteSpec) => {
  const has = (hazard: VoteSpec["hazards"][number]): boolean => hazards.includes(hazard);
  return {
    learner: ({ decided, votes }: Any, standing: Any) => {
      if (has("a property reads the votes") && votes.size === 1) return 1;
      if (
        has("a property reads the votes and the inbox") &&
        votes.size === 1 &&
        standing.inboxEmpty
      )
        return 1;
      return has("a property reads the inbox") && !standing.inboxEmpty ? null : decided;
    },
    ...(has("the history reads the votes") && { history: ({ mixed }: Any) => mixed }),
  };
};

export const voteModelOf = (spec: VoteSpec): Model => {
  const { holds } = spec;
  const { model, observe, to } = vocabularyOf(spec);
  const has = (hazard: VoteSpec["hazards"][number]): boolean => spec.hazards.includes(hazard);
  const payloadOf = (by: string, value: number) =>
    ({ nodes: {}, records: { value }, signed: { vote: { by, value } } })[holds];
  const waits = spec.hazards.some((hazard) => hazard.endsWith("ready"));
  const Cast = (node: Any, { value, whom }: Any, { self, nodes }: Any) => {
    const isAddressed = has("a voter addresses one learner");
    if (
      node.votes > Number(has("a voter votes twice")) ||
      whom >= (isAddressed ? spec.learners : 1)
    )
      return null;
    const receivers = isAddressed ? nodes.learner[whom] : nodes.learner;
    return become(
      { ...node, votes: node.votes + 1 },
      to(receivers, "Vote", payloadOf(self, value)),
    );
  };
  const seen = observe(observationOf(spec));
  const start = {
    decided: null,
    ready: !waits,
    round: 0,
    votes: empty,
    ...(spec.polls && { bit: false }),
  };
  return model({
    name: "votes",
    source: "generated",
    traitors: "traitors",
    population: () => ({ voter: spec.voters, learner: spec.learners }),
    votes: { learner: { Vote: "votes" } },
    initial: {
      voter: () => [become({ votes: 0, thanked: false })],
      learner: ({ self, nodes }: Any) => [
        become(
          start,
          ...(has("learners vote too") ? [to(nodes.learner, "Vote", payloadOf(self, 0))] : []),
        ),
      ],
    },
    rules: {
      voter: {
        Cast,
        ...(has("answers the last voter") && {
          Thanks: (node: Any) => become({ ...node, thanked: true }),
        }),
      },
      learner: learnerOf(spec, to),
    },
    ...(spec.hazards.some((hazard) => hazard.includes("obsolete")) && {
      obsolete: {
        learner: ({ decided }: Any, { from, vote }: Any, context: Any) =>
          decided !== null || isIgnored(spec.hazards, from, vote?.by ?? from, context),
      },
    }),
    history: {
      initial: { mixed: false },
      record: {
        learner: ({ mixed }: Any, _: Any, { after }: Any) => ({
          mixed: mixed || new Set([...after.votes].map((vote) => castOf(vote).value)).size > 1,
        }),
      },
    },
    properties: Object.fromEntries(spec.kinds.map((kind) => [kind, propertyOf(kind, seen, spec)])),
    scenarios: { one: spec.scenario },
  });
};

const propertyOf = (
  kind: (typeof KINDS)[number],
  seen: Any,
  { values, voters, quorum }: VoteSpec,
) => {
  const deciders = ({ learner }: Any): number => learner.filter((one: Any) => one !== null).length;
  const allDecide = (all: Any): boolean => deciders(all) === all.learner.length;
  const isSafe = (all: Any): boolean =>
    !all.history &&
    (values > 1
      ? !(all.learner.includes(0) && all.learner.includes(1))
      : deciders(all) < (voters < quorum ? 1 : 2));
  if (kind === "always") return language.always(seen, isSafe);
  if (kind === "leadsTo") return language.leadsTo(seen, (all) => deciders(all) > 0, allDecide);
  if (kind === "alwaysStep") return language.alwaysStep(seen, (_, after) => isSafe(after));
  return (language as Any)[kind](seen, allDecide);
};
