/**
 * Runs the plan of a storm (`storm-plan.ts`). Its faults are ordinary choices within the budgets, so
 * the run's token replays without the plan.
 */
import { Random } from "../../base/random.ts";
import { QUICK_RESTART } from "../../results/constants.ts";
import { LIES_PER_MESSAGE } from "../consensus/lies/liars.ts";
import {
  type ChoicePoint,
  type ChoiceStrategy,
  isAimedSite,
  isLieSite,
  type RunSchedule,
} from "../kernel/choices.ts";
import { currentIncarnation } from "../kernel/context.ts";
import { FAULTS_AT, faultsOf } from "../kernel/faults.ts";
import { hashPrefix } from "../kernel/hash.ts";
import type { Machine, Run, SimEvent } from "../kernel/interfaces.ts";
import { BLOCKED_MESSAGES } from "../kernel/link.ts";
import { marksOf } from "../kernel/marks.ts";
import { repeatableMessages } from "../kernel/messages.ts";
import { play, type RunResult, type Subject } from "./play.ts";
import { DERIVED_MARKS, type Episode, type StormAction, type StormPlan } from "./storm-plan.ts";

/** Runs a storm. The result's schedule keeps the episodes that the run has reached, for shrinking. */
export const playStorm = async (
  subject: Subject,
  start: Pick<RunSchedule, "seed" | "past">,
  plan: StormPlan,
): Promise<RunResult> => {
  let storm: Storm | undefined;
  const result = await play(subject, start, (run) => {
    const choose: ChoiceStrategy = (point) =>
      (storm ??= new Storm(run(), plan, subject.menus.marks ?? [])).choose(point);
    return Object.assign(choose, { keepsOrders: true, aimsFaults: true });
  });
  const schedule = { ...result.schedule, storm: storm?.reached ?? [] };
  return { ...result, schedule };
};

/** An action that waits for its choice points, such as those of the next messages. */
interface Trap {
  /** Returns the fault for a choice point; undefined if the action does not apply there. */
  readonly faultAt: (point: ChoicePoint) => string | undefined;
  skip: number;
  count: number;
}

interface Track {
  /** The episodes that are yet to begin. The first has waited `since` that time. */
  readonly episodes: Episode[];
  since: number;
  /** Set once that wait is over. */
  due: { readonly step: number; readonly actor: Machine | undefined } | null;
  /** All hosts, the track's latest actors first. */
  hosts: readonly Machine[];
}

class Storm {
  /** The episodes whose actions have begun, in that order. */
  readonly reached: Episode[] = [];
  readonly #run: Run;
  readonly #tracks: readonly Track[];
  /** For each kind of mark, the host that had the latest. */
  readonly #marked = new Map<string, Machine>();
  /** The aimed faults that are yet to follow the current step. */
  readonly #aimed: string[] = [];
  #traps: Trap[] = [];
  /** Whether the latest partition holds back the messages that it could lose. */
  #holdsMessages = false;
  /** Decides the outcomes of the latest action, such as what a power loss leaves of a file. */
  #outcomes = new Random(0);
  /** Null until an action has begun the lies. */
  #lies: ReturnType<typeof drawLieStyle> | null = null;
  /** The current step, if marks are derived from messages, and the route of its first message. */
  #step: { readonly event: SimEvent; route?: ChoicePoint } | null = null;
  #lastBroadcaster: Machine | null = null;
  #isDiskStep = false;

  constructor(run: Run, plan: StormPlan, usualMarks: readonly string[]) {
    this.#run = run;
    this.#tracks = [...Map.groupBy(plan, ({ track }) => track).values()]
      .map((episodes) => ({
        episodes: [...episodes],
        since: run.now,
        due: null,
        hosts: [],
      }))
      .toSorted((a, b) => a.episodes[0]!.track - b.episodes[0]!.track);
    marksOf(run).onMark = (kind, machine) => {
      this.#notice(kind, machine);
      if (!usualMarks.includes(kind)) this.#notice(DERIVED_MARKS.unusual, machine);
    };
    run.onStep = (event) => {
      this.#isDiskStep = event.task.kind === "disk";
      if (usualMarks.length === 0) this.#step = { event };
    };
  }

  choose(point: ChoicePoint): string | null {
    const { kind, name } = point;
    if (kind === "after" && isAimedSite(name)) return this.#aim(point);
    if (kind === "outcome")
      return isLieSite(name) ? this.#chooseLie(point) : this.#chooseOutcome(point);
    if (this.#step !== null && name.startsWith("net ")) this.#noticeBroadcast(point);

    for (const trap of this.#traps) {
      const fault = trap.faultAt(point);
      if (fault === undefined || trap.skip-- > 0) continue;
      if (--trap.count === 0) this.#traps = this.#traps.filter((other) => other !== trap);
      return fault;
    }
    return null;
  }

  #chooseLie({ name, count, draw }: ChoicePoint): string | null {
    if (this.#lies === null) return null;
    const { seed, rate, isAlikeForAll } = this.#lies;
    const random = isAlikeForAll
      ? new Random(seed + (count % LIES_PER_MESSAGE), this.#run.steps)
      : new Random(seed ^ hashPrefix(name), count);
    return random.next() < rate ? draw!(random) : null;
  }

  #chooseOutcome({ name, menu, draw }: ChoicePoint): string | null {
    // Such a choice is made once for the whole run, and so belongs to no action of the plan.
    if (draw !== undefined) {
      const random = new Random(this.#run.seed, hashPrefix(name));
      return random.next() < 0.5 ? draw(random) : null;
    }

    const deviates = name === BLOCKED_MESSAGES ? this.#holdsMessages : this.#outcomes.next() < 0.3;
    return deviates ? (this.#outcomes.pick(menu().flat()) ?? null) : null;
  }

  #noticeBroadcast(route: ChoicePoint): void {
    const step = this.#step!;
    step.route ??= route;
    if (step.route === route) return;

    const machine = step.event.machine!;
    if (step.event.task.kind !== "timer") this.#notice(DERIVED_MARKS.reaction, machine);
    else if (machine !== this.#lastBroadcaster) this.#notice(DERIVED_MARKS.initiative, machine);
    this.#lastBroadcaster = machine;
    this.#step = null;
  }

  #notice(mark: string, actor: Machine): void {
    if (actor.main === null) return;

    this.#marked.set(mark, actor);
    for (const track of this.#tracks) {
      const episode = track.episodes[0];
      if (episode?.awaitsMark === true && episode.mark === mark)
        track.due ??= { step: this.#run.steps + episode.lag, actor };
    }
  }

  #aim({ allows }: ChoicePoint): string | null {
    for (const track of this.#tracks) this.#advance(track);
    while (this.#aimed.length > 0) {
      const fault = this.#aimed.shift()!;
      if (allows(fault)) return fault;
    }
    return null;
  }

  /** Begins the actions of a track's next episode, if their moment has come. */
  #advance(track: Track): void {
    const { now, steps, machines } = this.#run;
    const episode = track.episodes[0];
    if (episode === undefined) return;

    if (now >= track.since + episode.wait)
      track.due ??= { step: steps + episode.lag, actor: this.#marked.get(episode.mark) };
    if (track.due === null || steps < track.due.step) return;

    const ranked = new Set([track.due.actor ?? [], track.hosts, [...machines.values()]].flat());
    track.hosts = [...ranked].filter(({ main }) => main !== null);
    track.due = null;
    track.since = now;
    this.reached.push(track.episodes.shift()!);
    for (const action of episode.actions) this.#begin(action, track.hosts);
  }

  #begin(action: StormAction, hosts: readonly Machine[]): void {
    const { kind, rank, seed, skip, count } = action;
    if (kind === "lie") return void (this.#lies = drawLieStyle(seed));

    const host = hosts[rank % hosts.length]!;
    const random = new Random(seed);
    this.#outcomes = new Random(seed, 1);

    const fault = this.#aimedFaultOf(action, host, hosts, random);
    if (fault !== null) this.#aimed.push(fault);
    else {
      const trap = { faultAt: trapFor(kind, host, random, () => this.#isDiskStep), skip, count };
      this.#traps = [trap, ...this.#traps.slice(0, MAX_TRAPS - 1)];
    }
  }

  /** Returns an action as an aimed fault, which need not be possible now; null if it is a trap. */
  #aimedFaultOf(
    { kind, skip, count }: StormAction,
    host: Machine,
    hosts: readonly Machine[],
    random: Random,
  ): string | null {
    const { outages } = faultsOf(this.#run).menus;
    const outage = random.next() < 0.8 ? outages.at(-1) : random.pick(outages);

    if (kind === "heal") return kind;
    if (kind === "crash") {
      const isQuick = outage === undefined || random.next() < 0.65;
      return `crash ${isQuick ? QUICK_RESTART : random.pick(outages)} ${host.name}`;
    }
    if (kind === "echo") {
      const { length } = repeatableMessages(host);
      const end = length - (skip % Math.max(1, length));
      const start = Math.max(0, end - count);
      return `duplicate ${Math.max(1, end - start)} ${start + 1} ${host.name}`;
    }
    if (kind === "slow") {
      const senders = (random.next() < 0.7 ? hosts : [host]).map(({ name }) => name);
      return `slow ${random.pick([1, 5]) * (outage ?? 0)} ${random.pick(this.#run.delays)} ${senders.toSorted().join("+")}`;
    }
    if (kind !== "isolate" && kind !== "split" && kind !== "oneWay") return null;

    this.#holdsMessages = random.next() < 0.25;
    const side = this.#drawSide(kind, host, hosts, random).join("+");
    return kind === "oneWay"
      ? `oneWay ${outage} ${random.pick(["from", "to"])} ${side}`
      : `partition ${outage} ${side}`;
  }

  /** Draws the hosts to cut off: a side that the budget lists, or else up to half of the hosts. */
  #drawSide(
    kind: "isolate" | "split" | "oneWay",
    { name }: Machine,
    hosts: readonly Machine[],
    random: Random,
  ) {
    const { budgets } = faultsOf(this.#run);
    const fault = kind === "oneWay" ? kind : "partition";
    const listed = budgets.sides(fault);
    if (listed !== null) {
      const own = listed.filter((side) => side.includes(name));
      return random.pick(own.length > 0 ? own : listed) ?? [];
    }

    const others = hosts.map((host) => host.name).filter((host) => budgets.covers(fault, host));
    const half = hosts.length >> 1;
    const isHalf = kind === "split" && random.next() < 0.8;
    const size = kind === "isolate" ? 1 : isHalf ? half : 1 + random.below(half);
    const side = others.splice(Math.max(0, others.indexOf(name)), 1);
    while (side.length < size && others.length > 0)
      side.push(...others.splice(random.below(others.length), 1));
    return side.toSorted();
  }
}

const drawLieStyle = (seed: number) => {
  const random = new Random(seed);
  return {
    seed,
    /** An accepted lie may spoil a round, so some runs have few, and get further. */
    rate: random.pick([0.03, 0.3, 1, 1]),
    /** Whether all receivers of a broadcast get the same lies, so that a quorum can accept one. */
    isAlikeForAll: random.next() < 0.5,
  };
};

/** A trap whose choice never comes up slows every step, so only the latest few stay set. */
const MAX_TRAPS = 3;

/** Matches the choices about a new message. Those about its further copies would use up a trap. */
const FIRST_COPY = /^(?:datagram|message) /;

const trapFor = (
  kind: StormAction["kind"],
  { name }: Machine,
  random: Random,
  isDiskStep: () => boolean,
): Trap["faultAt"] => {
  const variant = random.next() ** (kind === "duplicate" ? 3 : 1);
  const pick = (values: readonly string[] = []) => values[Math.floor(variant * values.length)];
  const offered = ({ menu }: ChoicePoint, fault: string) =>
    pick(menu().find(([first]) => first!.startsWith(fault)));

  // A choice of a crash while a host's code runs is one between two synchronous calls.
  if (kind === "crashInWrite")
    return (point) =>
      point.kind === "after" && currentIncarnation() !== null ? offered(point, "crash") : undefined;
  if (kind === "powerLossInWrite")
    return (point) =>
      point.kind === "after" && (currentIncarnation() !== null || isDiskStep())
        ? offered(point, "powerLoss")
        : undefined;

  if (kind === "stall")
    return (point) => (point.name === `stall ${name}` ? point.draw!(random)! : undefined);

  const route = random.pick([` ${name}>`, `>${name}`, ">"]);
  if (kind === "delay")
    return ({ name: site, menu }) =>
      site.startsWith("net ") && site.includes(route) ? pick(menu().at(-1)) : undefined;
  if (kind === "drop" || kind === "duplicate")
    return (point) =>
      FIRST_COPY.test(point.name) && point.name.includes(route) ? offered(point, kind) : undefined;

  const [moment] = Object.entries(FAULTS_AT).find(([, faults]) =>
    faults.some((fault) => fault === kind),
  )!;
  const site = `${moment} ${name}`;
  return (point) => (point.name === site ? offered(point, kind) : undefined);
};
