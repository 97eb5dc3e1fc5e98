/**
 * Expands a solver's run, which speaks of cohorts (groups of nodes that take the same steps) and
 * numbers of messages, into steps of individual nodes. It assigns nodes to cohorts, makes the
 * remaining nodes traitors, and chooses a sender for each message.
 */
import type { Outcome } from "../../../models/language/protocol.ts";
import { increase, range } from "../../base/collections.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import {
  type Channel,
  channelOf,
  type ConcreteMessage,
  type Location,
  type Move,
  hasSentOn,
} from "./automaton.ts";
import type { CohortRun } from "./encoding/cohorts.ts";
import { lieGroupOf } from "./encoding/terms.ts";
import type { Family } from "./family.ts";

/**
 * The solver describes a run by *cohorts*: groups of loyal nodes that take the same steps. This is
 * one node of a cohort, with its progress through those steps.
 */
interface Member {
  readonly index: number;
  readonly cohort: CohortRun["cohorts"][number];
  location: Location;
  /** For each channel, the loyal senders whose message this node has already received. */
  readonly loyalSenders: Map<Channel, Set<number>>;
  /**
   * The traitors that were already used as senders to this node, so that none is counted twice. The
   * key, `lieGroupOf(channel)`, stands for a group of messages of which the node counts only one
   * per traitor.
   */
  readonly traitorSenders: Map<unknown, Set<number>>;
  readonly receivedCounts: Map<Channel, number>;
  /**
   * If the node has crashed in the middle of a step, its state in the threshold automaton before
   * that step; otherwise null.
   */
  crashedFrom: Location | null;
}

/** One step of one node, to be replayed through the model's rules. */
export interface PlannedStep {
  readonly member: Member;
  readonly round: number;
  /** The transition of the automaton that the step takes; null if the step only stores a vote. */
  readonly move: Move | null;
  readonly crashesMidStep: boolean;
  /** The message that the step receives; null for a request, a timer or the end of a round. */
  readonly delivery: { readonly from: number; readonly message: ConcreteMessage } | null;
}

/**
 * A run at one size, ready for replay: the initial states, the traitors, and all steps in order.
 */
export interface NodeSchedule {
  readonly instance: Instance;
  readonly outcomes: readonly Outcome<object>[];
  readonly traitors: readonly number[];
  readonly members: readonly Member[];
  readonly steps: readonly PlannedStep[];
}

/**
 * Turns a solver's run into steps of individual nodes. Returns null if a node is to receive a
 * message for which no sender is left.
 */
export const scheduleRun = async (
  family: Family,
  { size, cohorts }: CohortRun,
  pause: () => Promise<void>,
): Promise<NodeSchedule | null> => {
  const instance = family.instanceAt(size);
  const nodes = assignNodes(instance, cohorts);
  const { members, traitors } = nodes;
  const startOf = (node: number): number =>
    members.find(({ index }) => index === node)?.location.start ?? 0;
  const outcomes = initialOutcomes(instance).map((choices, node) => choices[startOf(node)]!);

  const steps: PlannedStep[] = [];
  for (const stage of range(cohorts[0]!.stages.length))
    for (const member of members) {
      await pause();
      const planned = scheduleStage(family, nodes, member, stage);
      if (planned === null) return null;
      steps.push(...planned);
    }

  return { instance, outcomes, traitors: traitors.map(({ index }) => index), members, steps };
};

interface AssignedNodes {
  readonly members: readonly Member[];
  readonly traitors: Instance["nodes"];
}

/**
 * Assigns concrete nodes to the cohorts of a solver's run: groups of loyal nodes of one role that
 * take the same steps. The nodes left over are the traitors.
 */
const assignNodes = (instance: Instance, cohorts: CohortRun["cohorts"]): AssignedNodes => {
  const unassigned = [...instance.nodes];
  const members = cohorts.flatMap((cohort) =>
    range(cohort.size).map((): Member => {
      const position = unassigned.findIndex(({ role }) => role === cohort.start.role.name);
      const { index } = unassigned.splice(position, 1)[0]!;
      return {
        index,
        cohort,
        location: cohort.start,
        loyalSenders: new Map(),
        traitorSenders: new Map(),
        receivedCounts: new Map(),
        crashedFrom: null,
      };
    }),
  );
  return { members, traitors: unassigned };
};

/**
 * Returns one node's steps in one stage of the run that the solver found, and updates `member`. In
 * a stage, a node first receives and stores some votes, and then takes at most one transition of
 * the threshold automaton. Returns null if no sender is left for a message that the node must
 * receive.
 */
const scheduleStage = (
  family: Family,
  nodes: AssignedNodes,
  member: Member,
  stage: number,
): readonly PlannedStep[] | null => {
  if (member.crashedFrom !== null) return [];

  const { crashes, stages } = member.cohort;
  const { taken, move } = stages[stage]!;
  const isLastMove = move !== null && stages.slice(stage + 1).every((later) => later.move === null);
  const crashesMidStep = isLastMove && crashes && family.crashes === "crash-mid-step";
  const storedVotes = [...taken].flatMap(([channel, count]) => {
    const missing = count - (member.receivedCounts.get(channel) ?? 0);
    return range(missing).map(() => ({ kind: "message", channel }) as const);
  });

  const steps: PlannedStep[] = [];
  for (const trigger of move ? [...storedVotes, move.trigger] : storedVotes) {
    const from = "channel" in trigger ? takeSender(nodes, member, trigger.channel) : member.index;
    if (from === undefined) return null;

    const message = trigger.kind === "own" ? trigger.message : channelOf(trigger)?.message;
    const isMove = trigger === move?.trigger;
    steps.push({
      member,
      round: member.location.round,
      move: isMove ? move : null,
      crashesMidStep: isMove && crashesMidStep,
      delivery: message ? { from, message } : null,
    });
  }

  if (crashesMidStep) member.crashedFrom = member.location;
  member.location = move?.to ?? member.location;
  return steps;
};

/**
 * Chooses the sender of a node's next message on a channel, and marks that sender as used. It
 * prefers a loyal node that completed the broadcast, then a node that crashed during the broadcast,
 * then a traitor. Returns undefined if no sender is left.
 */
const takeSender = (
  { members, traitors }: AssignedNodes,
  receiver: Member,
  channel: Channel,
): number | undefined => {
  increase(receiver.receivedCounts, channel);

  const usedLoyal = receiver.loyalSenders.getOrInsertComputed(channel, () => new Set());
  const canSend = (sender: Member, location: Location): boolean =>
    sender !== receiver && !usedLoyal.has(sender.index) && hasSentOn(location, channel);
  const loyal =
    members.find((sender) => canSend(sender, sender.crashedFrom ?? sender.location)) ??
    members.find((sender) => canSend(sender, sender.location));
  if (loyal !== undefined) {
    usedLoyal.add(loyal.index);
    return loyal.index;
  }

  const usedTraitors = receiver.traitorSenders.getOrInsertComputed(
    lieGroupOf(channel),
    () => new Set(),
  );
  const traitor = traitors.find(
    ({ index, role }) =>
      !usedTraitors.has(index) && channel.senders.some(({ name }) => name === role),
  );
  if (traitor !== undefined) usedTraitors.add(traitor.index);
  return traitor?.index;
};
