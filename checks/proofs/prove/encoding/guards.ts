/**
 * Encodes when a single node can take a move, or is quiescent, given how many loyal nodes have sent
 * each message. These conditions are necessary but not sufficient, as the over-approximation in
 * `configurations.ts` requires. Traitors are assumed to send whatever helps.
 */
import { minus, plus, type Term } from "../../../base/linear.ts";
import { and, FALSE, type Formula, ge, gt, or, TRUE } from "../../solver/formula.ts";
import { createFormulaSharer } from "../../solver/shared-formulas.ts";
import {
  type Automaton,
  type Channel,
  type ConcreteMessage,
  type Location,
  type Move,
  type ThresholdTest,
  channelOf,
  hasSentOn,
} from "../automaton.ts";
import { invariantsOf, type LocalInvariant } from "./invariants.ts";
import {
  isIgnoredAt,
  traitorsOn,
  lieGroupOf,
  passes,
  passesAll,
  type VoteCounts,
} from "./terms.ts";

/** Solver terms for how many loyal nodes have sent a certain message. */
export interface Senders {
  /** The number of loyal nodes that have sent the message by the end of the run. */
  readonly all: Term;
  /**
   * The number of loyal senders whose message is certain to arrive. It leaves out nodes that may
   * have crashed during the broadcast.
   */
  readonly sure: Term;
}

/**
 * Solver variables for how many votes one node has received. `channels` lists the kinds of vote
 * that have a variable; all other kinds count as 0.
 */
interface ReceivedVotes {
  readonly counts: VoteCounts;
  readonly channels: readonly Channel[];
}

export class Guards {
  readonly #automaton: Automaton;
  readonly #invariants: readonly LocalInvariant[];
  readonly #sendersOf: (channel: Channel) => Senders;
  readonly #share = createFormulaSharer();

  constructor(automaton: Automaton, sendersOf: (channel: Channel) => Senders) {
    this.#automaton = automaton;
    this.#invariants = invariantsOf(automaton);
    this.#sendersOf = sendersOf;
  }

  /**
   * Builds a condition that must hold for a node to take a transition of the threshold automaton.
   * If the transition needs 2t + 1 Echo votes, that many nodes must send Echo, traitors included.
   * It is less exact than `precise`, but cheaper for the solver.
   * @param isSent builds the condition that some loyal node has sent a given message before the
   * transition.
   */
  monotone(move: Move, isSent: (channel: Channel) => Formula): Formula {
    const needs = this.#needs(move).map(({ channels, isMet }) => {
      const withAll = isMet((channel) => this.#otherSenders(move.to, channel, "all"));
      const isAnySent = or(channels.map(isSent));
      if (isAnySent === TRUE) return withAll;

      const withTraitorsOnly = isMet(() => 0);
      return or(withTraitorsOnly, and(isAnySent, withAll));
    });

    // The transition may need a test to fail, as in the else branch of `votes >= t + 1`. A node can
    // usually arrange that by not receiving its votes yet. So, as an over-approximation, require
    // only that the test fails with zero votes.
    const misses = move.tests.filter(({ isMet }) => !isMet);
    return this.#share(() =>
      and(
        needs,
        passesAll(this.#automaton.family, misses, () => 0),
      ),
    );
  }

  /**
   * Builds the condition that a node can receive enough messages for a transition, such as 2t + 1
   * votes. All traitors are assumed to send whatever the transition needs.
   * @param loyal returns how many other loyal nodes have sent a given kind of message.
   */
  given(move: Move, loyal: (channel: Channel) => Term): Formula {
    return and(this.#needs(move).map(({ isMet }) => isMet(loyal)));
  }

  /**
   * Lists the messages that a node needs for a transition: an entry for each threshold to reach,
   * and an entry for the triggering message. An entry's `isMet` takes the numbers of loyal senders,
   * and builds a formula such as `loyal + traitors >= 2t + 1`.
   */
  #needs({ to, trigger, tests }: Move) {
    const arrives = trigger.kind === "message" ? trigger.channel : null;
    const need = (channels: readonly Channel[], isEnough: (counts: VoteCounts) => Formula) => ({
      channels,
      isMet: (loyal: (channel: Channel) => Term): Formula =>
        isEnough((vote) => {
          const channel = channels.find(({ message }) => message === vote);
          return channel
            ? plus(loyal(channel), traitorsOn(channel), -Number(channel === arrives))
            : 0;
        }),
    });
    const countedBy = ({ atom }: ThresholdTest) =>
      this.#channelsOf(to).filter(({ message }) => atom.votes.includes(message));

    return [
      ...tests
        .filter(({ isMet }) => isMet)
        .map((test) =>
          need(countedBy(test), (counts) => passes(this.#automaton.family, test, counts)),
        ),
      ...(arrives ? [need([arrives], (counts) => ge(counts(arrives.message), 0))] : []),
      ...(trigger.kind === "repeat" ? [need([], () => this.#mayRepeat(trigger.channel))] : []),
    ];
  }

  /**
   * Builds the condition that a node can take a transition, with solver variables for the numbers
   * of votes that it has received. Those numbers must make each threshold test pass or fail as the
   * transition requires. They must also be possible in the node's state before the transition.
   */
  precise({ from, to, trigger, tests }: Move): Formula {
    const event = channelOf(trigger);
    const endsTurn = trigger.kind === "round";
    const isRepeat = trigger.kind === "repeat";
    // Count only the votes for thresholds that must be reached; the other votes can be taken to be
    // still in flight. At the end of a synchronous round all votes have arrived, so count those of
    // every test.
    const needed = tests.flatMap(({ atom, isMet }) => (isMet || endsTurn ? atom.votes : []));
    const arrived = this.#channelsOf(from).filter(({ round }) => endsTurn && round <= from.round);

    return this.#share((prefix) => {
      const view = this.#view(from, isRepeat ? [...needed, event!.message] : needed, prefix);
      return and(
        passesAll(this.#automaton.family, tests, view.counts),
        this.#unmet(from, view),
        this.#available(to, view, isRepeat ? null : event, prefix),
        isRepeat ? [this.#mayRepeat(event!), gt(view.counts(event!.message), 0)] : [],
        arrived.map((channel) => this.#hasAll(from, channel, view)),
      );
    });
  }

  /**
   * Builds the condition that a node in the given local state has nothing left to do. Every event
   * must be either ignored by the node, or a message that has already arrived from all loyal
   * senders.
   */
  quiescentAt(location: Location): Formula {
    const { family } = this.#automaton;
    if (family.instance.inRounds) return location.turn === "done" ? TRUE : FALSE;

    const reactions = location.reactions.filter(({ trigger }) => trigger.kind !== "repeat");
    const tests = reactions.flatMap(({ branches }) => branches.flatMap((branch) => branch.tests));
    const atoms = [
      ...this.#invariants[location.index]!.unmet.flat(),
      ...tests.map(({ atom }) => atom),
    ];

    return this.#share((prefix) => {
      const view = this.#view(
        location,
        atoms.flatMap(({ votes }) => votes),
        prefix,
      );
      return and(
        this.#unmet(location, view),
        this.#available(location, view, null, prefix),
        this.#nothingPending(location, view),
      );
    });
  }

  /**
   * Builds the condition that a node can end the run in a location, with votes that satisfy `holds`.
   * @param prefix starts the names of the solver's variables for these votes.
   */
  endsWith(
    location: Location,
    isQuiescent: boolean,
    prefix: string,
    holds: (counts: VoteCounts) => Formula,
  ): Formula {
    const messages = this.#channelsOf(location).map(({ message }) => message);
    const view = this.#view(
      location,
      messages.filter(({ field }) => field !== null),
      prefix,
    );
    return and(
      holds(view.counts),
      this.#unmet(location, view),
      this.#available(location, view, null, prefix),
      isQuiescent ? this.#nothingPending(location, view) : [],
    );
  }

  #nothingPending(location: Location, view: ReceivedVotes): readonly Formula[] {
    const { family } = this.#automaton;
    return location.reactions
      .filter(({ trigger }) => trigger.kind !== "repeat")
      .map((reaction) => {
        const channel = channelOf(reaction.trigger);
        return or(
          isIgnoredAt(family, location, reaction, view.counts),
          channel ? this.#hasAll(location, channel, view) : [],
        );
      });
  }

  #mayRepeat(channel: Channel): Formula {
    return this.#automaton.family.mayDuplicate ? TRUE : gt(traitorsOn(channel), 0);
  }

  #channelsOf({ role }: Location): readonly Channel[] {
    return this.#automaton.channels.filter(({ message }) => message.receiver === role);
  }

  #otherSenders(location: Location, channel: Channel, which: keyof Senders): Term {
    return minus(this.#sendersOf(channel)[which], Number(hasSentOn(location, channel)));
  }

  #view(location: Location, votes: readonly ConcreteMessage[], prefix: string): ReceivedVotes {
    const channels = this.#channelsOf(location).filter(({ message }) => votes.includes(message));
    const counts: VoteCounts = (vote) => {
      const index = channels.findIndex(({ message }) => message === vote);
      return index < 0 ? 0 : `${prefix}has_${index}`;
    };
    return { channels, counts };
  }

  /**
   * Builds formulas for the thresholds that a node cannot have reached in a given local state. For
   * example, a node that is still waiting has fewer than 2t + 1 votes, or it would have moved on.
   */
  #unmet({ index }: Location, { counts }: ReceivedVotes): readonly Formula[] {
    return this.#invariants[index]!.unmet.map((atoms) =>
      or(
        ge(0, plus(...atoms.flatMap(({ votes }) => votes.map(counts)))),
        atoms.map((atom) => passes(this.#automaton.family, { atom, isMet: false }, counts)),
      ),
    );
  }

  /**
   * Builds formulas that keep a node from receiving more messages than were sent. Its stored votes,
   * plus the message that `arrives` now, must not outnumber the other loyal senders plus the
   * traitors.
   */
  #available(
    location: Location,
    view: ReceivedVotes,
    arrives: Channel | null,
    prefix: string,
  ): readonly Formula[] {
    const channels = [...new Set([...view.channels, ...(arrives ? [arrives] : [])])];
    return [...Map.groupBy(channels, lieGroupOf).values()].flatMap((group) => {
      const traitors = traitorsOn(group[0]!);
      const liesOn = (channel: Channel): Term =>
        group.length > 1 ? `${prefix}lies_${channels.indexOf(channel)}` : traitors;
      const covered = group.map((channel) =>
        ge(
          plus(this.#otherSenders(location, channel, "all"), liesOn(channel)),
          plus(view.counts(channel.message), Number(channel === arrives)),
        ),
      );
      return [...covered, ge(traitors, plus(...group.map(liesOn)))];
    });
  }

  /**
   * Builds the condition that a node has received one kind of message (`channel`) from every other
   * loyal node that has finished broadcasting it. For a vote, the node's count of stored votes
   * tells how many have arrived. If that count has no solver variable, or the node may have
   * discarded votes, the result is `TRUE`, as an over-approximation.
   */
  #hasAll(location: Location, channel: Channel, { channels, counts }: ReceivedVotes): Formula {
    const isCounted = channel.message.field === null || channels.includes(channel);
    if (!isCounted || this.#invariants[location.index]!.discarded.has(channel)) return TRUE;
    return ge(counts(channel.message), this.#otherSenders(location, channel, "sure"));
  }
}
