/**
 * Draws the plan of a *storm*: a random run with many faults, most of them right after marked steps.
 *
 * A plan is a list of *episodes*, such as "wait for the next election, let two more steps pass, and
 * cut off the winner". It names no host and no step, so an episode keeps its meaning when shrinking
 * removes the episodes before it. `storm.ts` turns a plan into the choices of a run.
 *
 * The episodes form up to four *tracks*, which run side by side. One may cut off each new leader,
 * while another crashes each voter.
 *
 * One kind of fault often hides the bugs that another would show. So each plan uses only a few kinds
 * of marks and actions, as in swarm testing (Groce et al., ISSTA 2012).
 */
import { range } from "../../base/collections.ts";
import { Random } from "../../base/random.ts";
import type { WorldFault } from "../../results/constants.ts";
import { faultsOf } from "../kernel/faults.ts";
import { GOROUTINE_STALL, isTally, marksOf } from "../kernel/marks.ts";
import type { RunResult, Subject } from "./play.ts";

/** For each kind of action, the fault whose budget it needs, and its weight in the draw. */
const ACTIONS = {
  isolate: ["partition", 1],
  split: ["partition", 1],
  heal: ["partition", 1],
  oneWay: ["oneWay", 2],
  crash: ["crash", 3],
  crashOthers: ["crash", 2],
  crashInWrite: ["crash", 1],
  echo: ["duplicate", 6],
  duplicate: ["duplicate", 2],
  drop: ["drop", 1],
  delay: [null, 1],
  slow: [null, 1],
  powerLoss: ["powerLoss", 3],
  pause: ["pause", 1],
  disconnect: ["disconnect", 1],
  clockJump: ["clockJump", 1],
  clockDrift: ["clockDrift", 1],
  slowDisk: ["slowDisk", 1],
  diskError: ["diskError", 1],
  slowStatement: ["slowStatement", 1],
  powerLossInWrite: ["powerLoss", 6],
} as const satisfies Record<string, readonly [WorldFault | null, number]>;

/** `lie` and `stall` need no budget, and get tracks of their own in a world that offers them. */
type ActionKind = keyof typeof ACTIONS | "lie" | "stall";

export interface StormAction {
  readonly kind: Exclude<ActionKind, "crashOthers">;
  /** The host to hit: 0 for the episode's actor, 1 for the latest other actor, and so on. */
  readonly rank: number;
  /** Decides the details, such as a duration. */
  readonly seed: number;
  /** An action on messages or writes passes over `skip` of them, and hits the next `count`. */
  readonly skip: number;
  readonly count: number;
}

export interface Episode {
  /** The episodes of one track follow each other. The tracks run side by side. */
  readonly track: number;
  /** A kind of mark. The host with the latest such mark is the episode's *actor*. */
  readonly mark: string;
  /** Whether a new mark of that kind ends the wait. */
  readonly awaitsMark: boolean;
  /** The longest wait after the previous episode, in ms. */
  readonly wait: number;
  /** The number of steps between the end of the wait and the actions. */
  readonly lag: number;
  readonly actions: readonly StormAction[];
}

export type StormPlan = readonly Episode[];

/**
 * Marks that a storm derives itself. No kind of `host.mark` has a space.
 * - `reaction`: a host sends to several hosts because of a message, as the winner of a vote does;
 * - `initiative`: it does so on a timer, and the last to do so was another host, as with a candidate;
 * - `unusual`: any mark of a kind that the fault-free run lacks.
 */
export const DERIVED_MARKS = {
  reaction: "a reaction",
  initiative: "an initiative",
  unusual: "an unusual mark",
};

/** What the storms of a search know about the world, from its fault-free run. */
export interface StormProfile {
  readonly hosts: number;
  /** Whether the world is a consensus test, whose storms also aim at leases and at writes. */
  readonly isConsensus: boolean;
  readonly hasLiars: boolean;
  readonly hasStalls: boolean;
  /** The weights of the kinds of marks, and of the actions that the budgets allow. */
  readonly marks: ReadonlyMap<string, number>;
  readonly actions: ReadonlyMap<ActionKind, number>;
  /** How long an episode waits for a mark, in ms. */
  readonly patience: number;
  /**
   * How long it waits in a *patient* storm, which saves its budgets for marks that come late. Null
   * if the marks are those of elections, which only recur after a fault.
   */
  readonly longPatience: number | null;
}

const MAX_EPISODES = 24;
/** These numbers follow those of all other tracks. */
const OWN_TRACK = { lie: 8, stall: 9 };
/** The shares of the plans that have lies and stalls, in a world where those are possible. */
const LIE_SHARE = 0.9;
const STALL_SHARE = { any: 0.55, deposing: 0.25 };
/** The share of the plans that each pattern of `aimAtLeases` takes. */
const LEASE_SHARE = 0.15;

export const stormProfileOf = ({ menus }: Subject, { run, stage }: RunResult): StormProfile => {
  const { budgets } = faultsOf(run);
  const actions = new Map<ActionKind, number>();
  for (const [kind, [fault, weight]] of Object.entries(ACTIONS))
    if (fault === null || stage.hosts.some(({ name }) => budgets.covers(fault, name)))
      actions.set(kind as ActionKind, weight);
  const isConsensus = stage.consensus !== null;
  if (!isConsensus) actions.delete("powerLossInWrite");

  const counts = [...marksOf(run).counts].filter(([kind]) => !isTally(kind));
  // A rare mark weighs more, since a fault at a random moment seldom follows it.
  const marks = new Map(counts.map(([kind, count]) => [kind, count ** -0.25]));
  if (marks.size === 0) marks.set(DERIVED_MARKS.reaction, 2).set(DERIVED_MARKS.initiative, 0.4);
  marks.set(DERIVED_MARKS.unusual, 0.15);

  const length = run.now - run.setUpUntil;
  const patience = Math.max(length / 12, Math.min(menus.outages.at(-1) ?? Infinity, length / 7));
  const longPatience = menus.marks && !isConsensus ? 2 * length : null;
  const offers = {
    hasLiars: run.choices.hasOffered("lie"),
    hasStalls: run.choices.hasOffered("stall"),
  };
  return {
    hosts: stage.hosts.length,
    isConsensus,
    ...offers,
    marks,
    actions,
    patience,
    longPatience,
  };
};

const drawSome = <T>(random: Random, weights: ReadonlyMap<T, number>, count: number): T[] =>
  range(count).map(() => [...weights.keys()][random.weighted([...weights.values()])]!);

/** Draws the plan for the `index`-th random run of a search. */
export const drawStormPlan = (profile: StormProfile, seed: number, index: number): StormPlan => {
  const random = new Random(seed, index);
  const { actions, hosts, longPatience } = profile;
  // The first track keeps leaders changing, which most bugs need besides their own kind of fault.
  const cut = random.pick(["isolate", "split", "split"] as const);
  const cuts = actions.has(cut) && random.next() < 0.9 ? [cut, cut, cut] : [];
  const first = [...cuts, ...drawSome(random, actions, cuts.length > 0 ? random.below(2) : 2)];
  const others = range(random.pick([0, 1, 1, 2, 2])).map(() =>
    drawSome(random, actions, 1 + random.below(2)),
  );
  // The first runs go through all kinds of actions, so that even a short search has each fault.
  if (index < actions.size) others.push([[...actions.keys()][index]!]);
  const episodes = [first, ...others].flatMap((kinds, track) =>
    drawTrack(random, profile, track, kinds),
  );

  if (longPatience !== null && random.next() < 0.5) {
    const rate = random.pick([0.15, 0.5, 1]);
    return episodes.map((episode) => ({
      ...episode,
      wait: episode.awaitsMark ? longPatience : episode.wait,
      actions: random.next() < rate ? episode.actions : [],
    }));
  }

  // Some runs begin on a slow network, or in a partition, where twins can disagree at once.
  const opening = [...cuts.slice(0, 1), "slow" as const]
    .filter(() => random.next() < 0.35)
    .flatMap((kind) => drawActions(random, kind, hosts));
  const plan = [{ ...episodes[0]!, wait: 0, lag: 0, actions: opening }, ...episodes];
  if (!profile.isConsensus) return plan;
  const stalling = withStalls(random, profile, aimAtLeases(random, profile, plan));
  return withLies(random, profile, stalling, index === 0);
};

/** Adds an episode from which the liars lie, until the faults end. */
const withLies = (
  random: Random,
  profile: StormProfile,
  plan: StormPlan,
  isFirst: boolean,
): StormPlan => {
  if (!profile.hasLiars || (!isFirst && random.next() >= LIE_SHARE)) return plan;
  const wait = isFirst ? 0 : random.pick([0, 0, 8 * profile.patience * random.next()]);
  const actions = drawActions(random, "lie", profile.hosts);
  return [
    ...plan,
    { track: OWN_TRACK.lie, mark: "election", awaitsMark: false, wait, lag: 0, actions },
  ];
};

/**
 * A stalled goroutine does harm if its node's term changes meanwhile, which independent tracks seldom
 * arrange. So some plans only repeat this: a goroutine of a new leader or voter stalls, its node is cut
 * off until another is elected, and it hears of that before the goroutine goes on. Other plans get a
 * further track of stalls.
 */
const withStalls = (random: Random, profile: StormProfile, plan: StormPlan): StormPlan => {
  const { hasStalls, actions, marks, patience } = profile;
  const share = hasStalls ? random.next() : 1;
  if (share >= STALL_SHARE.any) return plan;
  if (share >= STALL_SHARE.deposing || !actions.has("isolate") || !marks.has("election"))
    return [...plan, ...drawTrack(random, profile, OWN_TRACK.stall, ["stall"])];

  const at = (mark: string, kind: StormAction["kind"], awaitsMark = true): Episode => ({
    track: 0,
    mark,
    awaitsMark,
    wait: awaitsMark ? patience : patience * random.next(),
    lag: 0,
    actions: [{ kind, rank: 0, seed: random.below(2 ** 32), skip: 0, count: 1 + random.below(2) }],
  });
  const beginnings = [
    "election",
    "election",
    ...["term", "vote"].filter((kind) => marks.has(kind)),
  ];
  return range(MAX_EPISODES / 3).flatMap((cycle) => [
    at(random.pick(beginnings)!, "stall", cycle === 0),
    at(GOROUTINE_STALL, "isolate"),
    at("election", "heal"),
  ]);
};

/**
 * A lease fails only if several faults meet within one election timeout, which independent tracks
 * seldom arrange. So some plans get another first track, which waits until a leader has settled:
 * - if the clocks may drift, they all do from the start, and each leader is cut off;
 * - otherwise, a follower is cut off until it campaigns. Then the leader is cut off instead, while
 *   the other nodes restart.
 */
const aimAtLeases = (random: Random, profile: StormProfile, plan: StormPlan): StormPlan => {
  const { actions, hosts, marks, patience } = profile;
  if (!actions.has("isolate") || !marks.has("election")) return plan;

  const actionOn = (kind: StormAction["kind"], rank: number): StormAction => ({
    kind,
    rank,
    seed: random.below(2 ** 32),
    skip: 0,
    count: 1,
  });
  /** @param wait as a share of the storm's patience. */
  const after = (wait: number, ...faults: StormAction[]): Episode => ({
    track: 0,
    mark: "election",
    awaitsMark: false,
    wait: wait * patience,
    lag: 0,
    actions: faults,
  });
  const otherTracks = plan.filter(({ track }) => track > 0);

  if (actions.has("clockDrift") && random.next() < LEASE_SHARE) {
    const drifts = range(hosts).map((rank) => actionOn("clockDrift", rank));
    const cuts = range(MAX_EPISODES).map(() =>
      after(0.5 + 0.5 * random.next(), actionOn("isolate", 0)),
    );
    return [after(0, ...drifts), ...cuts, ...otherTracks];
  }
  if (!actions.has("crash") || random.next() >= LEASE_SHARE) return plan;

  const restarts = () => range(hosts - 2).map((at) => actionOn("crash", at + 2));
  const handovers = range(MAX_EPISODES / 2).flatMap(() => [
    after(random.next(), actionOn("isolate", 1)),
    after(0.2 + 0.4 * random.next(), actionOn("isolate", 0), ...restarts()),
  ]);
  return [...handovers, ...otherTracks];
};

const drawTrack = (
  random: Random,
  { marks, hosts, patience }: StormProfile,
  track: number,
  kinds: readonly ActionKind[],
): readonly Episode[] => {
  const [rarest] = [...marks].reduce((best, next) => (next[1] > best[1] ? next : best));
  const awaited = random.next() < 0.3 ? [rarest] : drawSome(random, marks, 1 + random.below(2));
  if (track === 0) awaited.push(rarest, rarest);
  const timedRate = random.pick([0, 0, 0.2, 0.5]);

  const episodes = range(MAX_EPISODES).map(() => {
    const awaitsMark = random.next() >= timedRate;
    return {
      track,
      mark: random.pick(awaited)!,
      awaitsMark,
      wait: awaitsMark ? patience : patience * random.next() ** 2,
      lag: random.below(random.pick([0, 0, 0, 1, 3, 6]) * hosts),
      actions: drawActions(random, random.pick(kinds)!, hosts),
    };
  });

  // A late start saves the budget for the states that the first track takes a while to reach.
  const wait = track > 0 && random.next() < 0.6 ? 4 * patience * random.next() : 0;
  return wait === 0
    ? episodes
    : [{ ...episodes[0]!, awaitsMark: false, wait, actions: [] }, ...episodes];
};

const drawActions = (random: Random, kind: ActionKind, hosts: number): readonly StormAction[] => {
  const seed = random.below(2 ** 32);
  const rank = random.next() < 0.85 ? 0 : random.below(hosts);
  const action = { seed, rank, skip: 0, count: 1 };
  const upTo = (limit: number): number => Math.floor((limit + 1) ** random.next());

  if (kind === "crashOthers")
    return range(hosts - 1).map((other) => ({ ...action, kind: "crash", rank: other + 1 }));
  if (kind === "crashInWrite" || kind === "powerLossInWrite")
    return [{ ...action, kind, skip: upTo(2 * hosts) - 1 }];
  if (kind === "echo")
    return [
      {
        ...action,
        kind,
        skip: random.pick([0, 0, upTo(256)]),
        count: random.pick([4, 32, 128, 128]),
      },
    ];
  if (kind === "stall") return [{ ...action, kind, count: upTo(3) }];
  if (kind === "duplicate") return [{ ...action, kind, count: 1 + random.below(6 * hosts) }];
  if (kind === "drop" || kind === "delay")
    return [{ ...action, kind, skip: upTo(hosts) - 1, count: upTo(3 * hosts) }];
  return [{ ...action, kind }];
};
