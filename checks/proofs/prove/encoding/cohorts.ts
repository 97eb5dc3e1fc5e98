/**
 * The encoding that refutes: bounded model checking over groups of nodes.
 *
 * The loyal nodes form a few *cohorts*, whose members all take the same steps. The sizes of the
 * cohorts are variables, so the formula does not grow with n. A run has a fixed number of *stages*.
 * In each stage a cohort stores some votes and then makes at most one move, using only messages
 * from traitors or from earlier stages. For example, a disagreement may need two cohorts and two
 * stages: each cohort votes for its own value, and then decides it with the traitors' help.
 *
 * Invariant: every solution is a run of the model, so `sat` gives a counterexample. Not every run
 * has this form, so `unsat` proves nothing.
 */
import { range } from "../../../base/collections.ts";
import { minus, plus, type Term, valueOfTerm } from "../../../base/linear.ts";
import type { FaultSize } from "../../../results/prove-report.ts";
import {
  and,
  type Solution,
  eq,
  type Formula,
  ge,
  gt,
  isTrue,
  not,
  or,
  FALSE,
  TRUE,
} from "../../solver/formula.ts";
import {
  type Automaton,
  type Channel,
  type Location,
  type Move,
  type RuleReaction,
  channelOf,
  hasSentOn,
} from "../automaton.ts";
import type { FamilyRole } from "../family.ts";
import type { Goal, Occupants } from "./goals.ts";
import {
  isFaultCount,
  isIgnoredAt,
  traitorsOn,
  lieGroupOf,
  passes,
  passesAll,
  sizeIn,
  type VoteCounts,
} from "./terms.ts";

export interface CohortShape {
  /**
   * Into how many groups, whose members all take the same steps, each role's nodes may be split.
   */
  readonly cohorts: number;
  readonly stages: number;
}

/**
 * A run decoded from a solver's solution. It describes groups of nodes (cohorts) whose members take
 * the same steps, rather than individual nodes.
 */
export interface CohortRun {
  readonly size: FaultSize;
  readonly cohorts: readonly {
    readonly size: number;
    readonly start: Location;
    /**
     * Whether the nodes of this group crash. They do so at the end of the run or, under the fault
     * `crashMidStep`, during their last move.
     */
    readonly crashes: boolean;
    /**
     * What each node of the group does in each stage of the run. First it receives messages:
     * `taken` says how many of each kind it has then received since the run began. Then it takes
     * the automaton's transition `move`, if there is one.
     */
    readonly stages: readonly {
      readonly taken: ReadonlyMap<Channel, number>;
      readonly move: Move | null;
    }[];
  }[];
}

/**
 * A point in a run at which to look at a node's state. A number means the start of that stage.
 * "sure" means the end of the run or, for a node that crashes in mid-step, the moment before that
 * step. So all broadcasts up to "sure" are complete.
 */
type Moment = number | "sure";

/**
 * Names the solver's variables for a cohort: a group of nodes that all take the same steps. A run
 * has a fixed number of stages. In each stage, these nodes receive some votes, and may then take
 * one transition of the threshold automaton. The last stage has no transition.
 */
class Cohort {
  readonly role: FamilyRole;
  readonly size: string;
  readonly channels: readonly Channel[];
  /**
   * `layers[k]` lists the states of the threshold automaton in which these nodes can be at the
   * start of stage k, that is, after at most k transitions.
   */
  readonly layers: readonly (readonly Location[])[];
  readonly moves: readonly Move[];
  readonly #name: string;

  constructor(automaton: Automaton, role: FamilyRole, name: string, stages: number) {
    this.role = role;
    this.#name = name;
    this.size = `${name}_size`;
    this.channels = automaton.channels.filter(({ message }) => message.receiver === role);
    this.moves = automaton.moves.filter(
      (move) => move.from.role === role && keepsCountsExact(move),
    );

    const layers = [
      automaton.locations.filter(
        (candidate) => candidate.role === role && candidate.start !== null,
      ),
    ];
    while (layers.length <= stages) {
      const last = layers.at(-1)!;
      const successors = this.moves.flatMap(({ from, to }) => (last.includes(from) ? [to] : []));
      layers.push([...new Set([...last, ...successors])]);
    }
    this.layers = layers;
  }

  variable(...parts: readonly (string | number)[]): string {
    return [this.#name, ...parts].join("_");
  }

  /**
   * The solver's variable for how many messages of one kind (`channel`) each node of this group has
   * received so far. The count is taken just before the group's transition in the given stage of
   * the run.
   */
  before(stage: number, channel: Channel): Term {
    return this.variable("has", stage, this.channels.indexOf(channel));
  }

  /**
   * A solver term that is 1 if a message of the given kind (`channel`) triggers this group's
   * transition in the given stage of the run, and 0 otherwise.
   */
  takes(stage: number, channel: Channel): Term {
    return stage < this.layers.length - 1
      ? this.variable("takes", stage, this.channels.indexOf(channel))
      : 0;
  }

  after(stage: number, channel: Channel): Term {
    return stage < 0 ? 0 : plus(this.before(stage, channel), this.takes(stage, channel));
  }

  /**
   * The solver's variable for how many messages of one kind (`channel`) each node of this group
   * gets from faulty senders: traitors, or nodes that crash during the broadcast.
   */
  lies(channel: Channel): Term {
    return this.variable("lies", this.channels.indexOf(channel));
  }

  /** If nodes crash in mid-step, the part of `lies` that traitors send. */
  forged(channel: Channel): Term {
    return this.variable("forged", this.channels.indexOf(channel));
  }

  counts(stage: number): VoteCounts {
    return (vote) => {
      const channel = this.channels.find(({ message }) => message === vote);
      return channel === undefined ? 0 : this.before(stage, channel);
    };
  }
}

/**
 * Whether a transition keeps the number of votes that a node has stored equal to the number that it
 * has received. It does not if it receives a vote and discards it, for example. `Cohorts` uses one
 * solver variable for both numbers, so it omits transitions for which this is false. A vote may
 * still be discarded if the node has emptied its set of votes for good.
 */
const keepsCountsExact = ({ trigger, stores, to }: Move): boolean => {
  if (trigger.kind !== "message") return trigger.kind !== "repeat";
  const { field } = trigger.channel.message;
  return field === null || stores || to.cleared.includes(field);
};

export class Cohorts {
  /**
   * The formula for the solver. Each solution describes a system size (n, t and f) and a real run
   * that reaches the goal, such as a violation. Only some runs are encoded, so unsatisfiability
   * proves nothing.
   */
  readonly formula: Formula;
  readonly #automaton: Automaton;
  readonly #cohorts: readonly Cohort[];
  readonly #lastStage: number;
  readonly #comparisons = new Map<string, Formula>();
  /** Caches the auxiliary variables that count nodes, each with the constraint that defines it. */
  readonly #amounts = new Map<string, { readonly name: string; readonly definition: Formula }>();

  constructor(automaton: Automaton, goal: Goal, { cohorts, stages }: CohortShape) {
    const { family } = automaton;
    this.#automaton = automaton;
    this.#lastStage = stages;
    this.#cohorts = family.roles.flatMap((role, roleIndex) =>
      range(
        "n" in role.size || "t" in role.size ? cohorts : Math.min(cohorts, role.size[""] ?? 0),
      ).map((cohortIndex) => new Cohort(automaton, role, `c${roleIndex}_${cohortIndex}`, stages)),
    );

    const count = (among: readonly Occupants[]): Term => this.#count(among);
    const body = and(
      family.roles.map((role) => {
        const sizes = this.#cohorts.flatMap((cohort) =>
          cohort.role === role ? [cohort.size] : [],
        );
        return eq(role.size, plus(role.traitors, ...sizes));
      }),
      isFaultCount(family, plus(...this.#crashed())),
      this.#cohorts.map((cohort) => this.#behaviour(cohort, goal.needsQuiescence)),
      goal.target(count),
      goal.due?.(count) ?? TRUE,
      goal.isSettledAtEnd ? TRUE : FALSE,
    );
    this.formula = and(
      body,
      [...this.#amounts.values()].map(({ definition }) => definition),
    );
  }

  runOf(values: Solution): CohortRun {
    const cohorts = this.#cohorts
      .filter(({ size }) => values(size) > 0)
      .map((cohort) => {
        const locationAt = (stage: number) =>
          this.#automaton.locations[values(cohort.variable("at", stage))]!;
        const stages = range(this.#lastStage + 1).map((stage) => {
          const moves =
            stage === this.#lastStage
              ? []
              : cohort.moves.filter(({ from }) => from === locationAt(stage));
          const taken = cohort.channels.map(
            (channel) => [channel, valueOfTerm(cohort.before(stage, channel), values)] as const,
          );
          return {
            taken: new Map(taken),
            move:
              moves.find((move) => isTrue(this.#makesMove(cohort, stage, move), values)) ?? null,
          };
        });
        return {
          size: values(cohort.size),
          start: locationAt(0),
          crashes: values(cohort.variable("down")) > 0,
          stages,
        };
      });
    return { size: sizeIn(values, this.#automaton.family), cohorts };
  }

  #equals(variable: string, value: number): Formula {
    return this.#comparisons.getOrInsertComputed(`${variable} ${value}`, () => eq(variable, value));
  }

  #isAt(cohort: Cohort, stage: Moment, { index }: Location): Formula {
    return this.#equals(cohort.variable("at", stage), index);
  }

  /**
   * Returns a solver term for how many nodes of `cohort` are, at `stage`, in an automaton state
   * that satisfies `isCounted`. A cohort's nodes all take the same steps, so this is either its
   * size or 0.
   * @param up if true, counts only nodes that never crash; if false, only nodes that do.
   */
  #amount(
    cohort: Cohort,
    stage: Moment,
    isCounted: (location: Location) => boolean,
    up?: boolean,
  ): Term {
    const reachable = cohort.layers[stage === "sure" ? this.#lastStage : stage]!;
    const inside = reachable.filter(isCounted);
    if (inside.length === 0) return 0;

    const key = [cohort.size, stage, up, ...inside.map(({ index }) => index)].join();
    return this.#amounts.getOrInsertComputed(key, () => {
      const name = cohort.variable("amount", this.#amounts.size);
      const isIn = (locations: readonly Location[]) =>
        or(locations.map((candidate) => this.#isAt(cohort, stage, candidate)));
      const isDown = (value: boolean) => this.#equals(cohort.variable("down"), Number(value));
      const definition = or(
        and(eq(name, cohort.size), isIn(inside), up === undefined ? [] : isDown(!up)),
        and(
          eq(name, 0),
          or(
            isIn(reachable.filter((candidate) => !isCounted(candidate))),
            up === undefined ? [] : isDown(up),
          ),
        ),
      );
      return { name, definition };
    }).name;
  }

  #count(among: readonly Occupants[]): Term {
    const { mayCrash } = this.#automaton.family;
    const whole = among.filter(({ branch }) => branch === undefined);
    const parts = among
      .filter(({ branch }) => branch !== undefined)
      .flatMap((part) => this.#cohorts.map((cohort) => this.#amountOnBranch(cohort, part)));
    const amounts = [...Map.groupBy(whole, ({ up }) => up)].flatMap(([up, occupants]) => {
      const isCounted = (candidate: Location): boolean =>
        occupants.some(({ location }) => location === candidate);
      return this.#cohorts.map((cohort) =>
        this.#amount(cohort, this.#lastStage, isCounted, mayCrash ? up : undefined),
      );
    });
    return plus(...amounts, ...parts);
  }

  /** Counts the nodes of a cohort that end in a location, with votes that pass an observation's tests. */
  #amountOnBranch(cohort: Cohort, { location, up, branch }: Occupants): Term {
    const { family } = this.#automaton;
    const there = this.#amount(
      cohort,
      this.#lastStage,
      (other) => other === location,
      family.mayCrash ? up : undefined,
    );
    if (there === 0) return 0;

    const name = cohort.variable(branch!.name);
    const isTaken = passesAll(family, branch!.tests, cohort.counts(this.#lastStage));
    const definition = or(and(isTaken, eq(name, there)), and(not(isTaken), eq(name, 0)));
    this.#amounts.set(name, { name, definition });
    return name;
  }

  #crashed(): readonly Term[] {
    const { mayCrash } = this.#automaton.family;
    return mayCrash
      ? this.#cohorts.map((cohort) => this.#amount(cohort, this.#lastStage, () => true, false))
      : [];
  }

  /**
   * Returns a solver term for how many loyal nodes, other than the receiver, have sent the message
   * of `channel` before `stage`.
   * @param location the receiver's automaton state, which shows whether the receiver has sent that
   * message too.
   */
  #senders(location: Location, channel: Channel, stage: Moment): Term {
    const amounts = this.#cohorts.map((cohort) =>
      this.#amount(cohort, stage, (senderLocation) => hasSentOn(senderLocation, channel)),
    );
    return minus(plus(...amounts), Number(hasSentOn(location, channel)));
  }

  /**
   * Returns a solver term that is at most the number of loyal nodes that have completely broadcast
   * the message of `channel` before `stage`. Nodes that crashed during the broadcast do not count,
   * nor does the receiver, whose automaton state is `location`.
   */
  #sureSenders(location: Location, channel: Channel, stage: number): Term {
    const amounts = this.#cohorts.map((cohort) => {
      const bounds = [stage, "sure" as const].map((when) =>
        this.#amount(cohort, when, (senderLocation) => hasSentOn(senderLocation, channel)),
      );
      if (bounds.includes(0)) return 0;
      return this.#amounts.getOrInsertComputed(JSON.stringify(bounds), () => {
        const name = cohort.variable("amount", this.#amounts.size);
        return { name, definition: and(bounds.map((bound) => ge(bound, name))) };
      }).name;
    });
    return minus(plus(...amounts), Number(hasSentOn(location, channel)));
  }

  /**
   * Returns the constraint that nodes cannot receive more messages than were sent. By the end of
   * `stage`, a node of `cohort` has at most one message of `channel` for each loyal node that sent
   * it in an earlier stage, plus those from traitors.
   */
  #areSent(
    cohort: Cohort,
    stage: number,
    location: Location,
    channel: Channel,
    needsQuiescence: boolean,
  ) {
    const taken = cohort.after(stage, channel);
    const lies = cohort.lies(channel);
    const senders = this.#senders(location, channel, stage);
    if (this.#automaton.family.crashes !== "crash-mid-step") return ge(plus(senders, lies), taken);

    // The run must end with no message in flight, but messages are only counted. Suppose that A
    // broadcasts, B crashes during its broadcast, and only B's message arrives. One message
    // received and one complete broadcast would look as if A's had arrived. So messages such as B's
    // are counted separately, in `lies`.
    const isAccounted = needsQuiescence
      ? or(
          this.#equals(cohort.variable("down"), 1),
          ge(plus(this.#sureSenders(location, channel, stage), lies), taken),
        )
      : [];
    return and(ge(plus(senders, this.#fromTraitors(cohort, channel)), taken), isAccounted);
  }

  /**
   * Builds the constraint that a cohort (a group of nodes that take the same steps) either has no
   * members, or follows the threshold automaton throughout the run.
   */
  #behaviour(cohort: Cohort, needsQuiescence: boolean): Formula {
    const groups = [...Map.groupBy(cohort.channels, lieGroupOf).values()];
    const stages = range(this.#lastStage + 1).map((stage) =>
      and(
        cohort.channels.map((channel) =>
          ge(cohort.before(stage, channel), cohort.after(stage - 1, channel)),
        ),
        or(
          cohort.layers[stage]!.map((location) =>
            and(
              this.#isAt(cohort, stage, location),
              this.#stage(cohort, stage, location, needsQuiescence),
            ),
          ),
        ),
      ),
    );

    const isIdle = range(this.#lastStage + 1).map((stage) =>
      this.#isAt(cohort, stage, cohort.layers[0]![0]!),
    );
    return or(
      and(
        eq(cohort.size, 0),
        isIdle,
        this.#isAt(cohort, "sure", cohort.layers[0]![0]!),
        this.#equals(cohort.variable("down"), 0),
      ),
      and(
        gt(cohort.size, 0),
        groups.map((group) =>
          ge(
            traitorsOn(group[0]!),
            plus(...group.map((channel) => this.#fromTraitors(cohort, channel))),
          ),
        ),
        stages,
        this.#crashCondition(cohort),
      ),
    );
  }

  #fromTraitors(cohort: Cohort, channel: Channel): Term {
    const { crashes, faults } = this.#automaton.family;
    if (crashes !== "crash-mid-step") return cohort.lies(channel);
    return faults === "byzantine" ? cohort.forged(channel) : 0;
  }

  #stage(cohort: Cohort, stage: number, location: Location, needsQuiescence: boolean): Formula {
    const messages = location.reactions.filter(({ trigger }) => trigger.kind === "message");
    const taken = cohort.channels.map((channel) => {
      const reaction = messages.find(({ trigger }) => channelOf(trigger) === channel);
      const isUnchanged = eq(cohort.before(stage, channel), cohort.after(stage - 1, channel));
      return and(
        this.#areSent(cohort, stage, location, channel, needsQuiescence),
        or(isUnchanged, reaction ? this.#onlyStores(cohort, stage, location, reaction) : []),
      );
    });

    if (stage === this.#lastStage)
      return and(taken, this.#finishes(cohort, location, needsQuiescence));
    const waits = and(this.#isAt(cohort, stage + 1, location), this.#takes(cohort, stage, null));
    const moves = cohort.moves.filter(({ from }) => from === location);
    return and(
      taken,
      or(
        waits,
        moves.map((move) => this.#makesMove(cohort, stage, move)),
      ),
    );
  }

  /**
   * In each stage, a group of nodes receives a batch of votes before its one transition. Returns
   * the constraint that the rule only stores each vote of that batch, and does nothing else. For
   * example, if the rule decides at 2t + 1 votes, the batch must stay below that count. In general,
   * each branch of the rule that does not just store the vote must need a threshold that is not
   * reached.
   */
  #onlyStores(
    cohort: Cohort,
    stage: number,
    location: Location,
    { trigger, branches }: RuleReaction,
  ): Formula {
    const { message } = channelOf(trigger)!;
    const counts: VoteCounts = (vote) =>
      minus(cohort.counts(stage)(vote), Number(vote === message));
    const others = branches.filter(({ to, stores }) => to !== location || !stores);
    const fails = ({ atom }: Move["tests"][number]) =>
      passes(this.#automaton.family, { atom, isMet: false }, counts);
    return and(others.map(({ tests }) => or(tests.filter(({ isMet }) => isMet).map(fails))));
  }

  #takes(cohort: Cohort, stage: number, channel: Channel | null): Formula {
    return this.#comparisons.getOrInsertComputed(
      cohort.variable("takes", stage, cohort.channels.indexOf(channel!)),
      () =>
        and(
          cohort.channels.map((other) => eq(cohort.takes(stage, other), Number(other === channel))),
        ),
    );
  }

  #makesMove(cohort: Cohort, stage: number, { from, to, trigger, tests }: Move): Formula {
    const event = channelOf(trigger);
    const inbox = this.#automaton.family.instance.inRounds
      ? from.reactions.filter(
          (reaction) =>
            reaction.trigger.kind === "message" && reaction.trigger.channel.round === from.round,
        )
      : [];

    // In a synchronous round, a node reads the kinds of message in a fixed order, and then runs its
    // rule `Round`. If a message triggers this transition, all kinds before it in that order must
    // be fully handled, and no later kind may have been received. If `Round` triggers it, all kinds
    // must be fully handled.
    const isRead = (reaction: RuleReaction): Formula => {
      const channel = channelOf(reaction.trigger)!;
      const isEarlier = cohort.channels.indexOf(channel) < cohort.channels.indexOf(event!);
      if (trigger.kind === "round" || isEarlier)
        return this.#hasNothingPending(cohort, stage, from, reaction);
      return event === null ? and() : ge(0, cohort.before(stage, channel));
    };

    return and(
      this.#isAt(cohort, stage + 1, to),
      this.#takes(cohort, stage, event),
      passesAll(this.#automaton.family, tests, cohort.counts(stage)),
      inbox.map(isRead),
    );
  }

  /**
   * Returns the constraint that a group of nodes has no step left to take for the event of
   * `reaction`. Either the rule ignores that event in the nodes' current state, or the event is a
   * message and the nodes have received it from all loyal senders.
   */
  #hasNothingPending(
    cohort: Cohort,
    stage: number,
    location: Location,
    reaction: RuleReaction,
  ): Formula {
    const channel = channelOf(reaction.trigger);
    const all = channel && plus(this.#senders(location, channel, "sure"), cohort.lies(channel));
    // In a network that duplicates, a delivered message stays pending, and a stored vote as a repeat.
    const staysPending =
      this.#automaton.family.mayDuplicate &&
      (reaction.trigger.kind === "repeat" || channel?.message.field === null);
    return or(
      isIgnoredAt(this.#automaton.family, location, reaction, cohort.counts(stage)),
      all ? ge(staysPending ? 0 : cohort.before(stage, channel), all) : [],
    );
  }

  /**
   * Constrains the automaton state in which a group of nodes ends the run. In synchronous models
   * all running nodes must be about to start the same round. If quiescence is needed, no live node
   * may have a step left.
   */
  #finishes(cohort: Cohort, location: Location, needsQuiescence: boolean): Formula {
    if (this.#automaton.family.instance.inRounds) {
      if (location.turn === "done") return ge("round", location.round);
      return location.turn === "before" && !needsQuiescence ? eq("round", location.round) : or();
    }
    const reactions = location.reactions.filter(
      ({ trigger }) =>
        needsQuiescence && (trigger.kind !== "repeat" || this.#automaton.family.mayDuplicate),
    );
    return or(
      this.#equals(cohort.variable("down"), 1),
      and(
        reactions.map((reaction) =>
          this.#hasNothingPending(cohort, this.#lastStage, location, reaction),
        ),
      ),
    );
  }

  /**
   * Returns the constraint on whether and when a group of nodes crashes. It also defines the
   * solver's variable `at_sure`, the automaton state up to which the nodes' broadcasts are
   * complete. That is their final state or, after a crash in mid-step, their state before that
   * step.
   */
  #crashCondition(cohort: Cohort): Formula {
    const { crashes } = this.#automaton.family;
    const down = cohort.variable("down");
    const sure = cohort.variable("at", "sure");
    const end = cohort.variable("at", this.#lastStage);

    const completesAllSteps = and(
      eq(sure, end),
      or(this.#equals(down, 0), crashes === "crash" ? this.#equals(down, 1) : []),
    );
    const midStepCrashes = range(crashes === "crash-mid-step" ? this.#lastStage : 0).map((stage) =>
      and(
        eq(sure, cohort.variable("at", stage)),
        or(gt(sure, end), gt(end, sure)),
        range(this.#lastStage - stage).map((later) =>
          eq(cohort.variable("at", stage + later + 1), end),
        ),
      ),
    );
    return or(completesAllSteps, and(this.#equals(down, 1), or(midStepCrashes)));
  }
}
