/**
 * Abstracts from who sent a message. Extraction records how a rule responds to each kind of sender;
 * this file merges those responses into *channels*, for which only the number of senders matters.
 *
 * That is sound only if the rule treats the senders equally and, in synchronous models, the order
 * of messages within a round does not matter. Models that break these conditions are rejected.
 */
import {
  type RuleBranch,
  type Channel,
  type ConcreteMessage,
  type Location,
  type RuleReaction,
  ignores,
  hasSentOn,
  testText,
} from "../automaton.ts";
import { type Family, type FamilyRole, hasOneNode } from "../family.ts";
import { OutsideFragment } from "../fragment.ts";
import type { LocalEvent } from "./opaque-runner.ts";

/**
 * What a rule does when a node in one location (state of the threshold automaton) receives one
 * message from one kind of sender.
 */
export interface Response {
  readonly location: Location;
  readonly event: Extract<LocalEvent, { kind: "message" }>;
  readonly branches: readonly RuleBranch[];
}

const textOf = ({ branches }: Response): string =>
  branches
    .map(({ tests, to, stores }) => [tests.map(testText), to?.index, stores].join())
    .join("\n");

const isIgnored = ({ location, branches }: Response): boolean =>
  branches.every((branch) => ignores(location, branch));
const isFresh = ({ event }: Response): boolean => event.prior.length === 0;
const isRepeat = ({ event }: Response): boolean => event.prior.includes(event.message);

const refuse = ({ type }: ConcreteMessage, reason: string): never => {
  throw new OutsideFragment(type, reason);
};

/**
 * Abstracts from who sent a message. The input says how each rule responds to each kind of sender.
 * Senders that get the same response are merged into a channel, such as "`Echo(a)` from any
 * replica". Returns the channels, and how each state of the automaton reacts to them.
 * @throws OutsideFragment if a rule depends on more than the number of senders.
 */
export const connectChannels = (
  family: Family,
  locations: readonly Location[],
  allResponses: readonly Response[],
) => {
  const channels: Channel[] = [];
  const reactions: (readonly [Location, RuleReaction])[] = [];
  for (const ofType of Map.groupBy(allResponses, ({ event }) => event.message.type).values())
    for (const { senders, responses } of senderGroups(ofType)) {
      const isExclusive = checkFirstVoteOnly(responses);
      const round = family.instance.inRounds ? roundOf(responses, senders, locations) : 0;
      for (const [message, ofMessage] of Map.groupBy(responses, ({ event }) => event.message)) {
        const channel = { message, senders, isExclusive, round };
        channels.push(channel);
        for (const { location, branches } of ofMessage.filter(isFresh))
          reactions.push([location, { trigger: { kind: "message", channel }, branches }]);
        for (const { location, branches } of ofMessage.filter(
          (response) => isRepeat(response) && !isIgnored(response),
        ))
          reactions.push([location, { trigger: { kind: "repeat", channel }, branches }]);
      }
    }

  refuseSecondVotes(channels, locations);
  if (family.instance.inRounds) {
    refuseOrderDependence(channels);
    for (const location of locations) refuseOwnMessageOrder(channels, location);
  }
  return { channels, reactions };
};

/**
 * Groups the sending roles to which a rule responds in the same way. Roles whose messages the rule
 * always ignores are left out.
 */
const senderGroups = (ofType: readonly Response[]) => {
  const bySender = [...Map.groupBy(ofType, ({ event }) => event.sender)].filter(
    ([, responses]) => !responses.every(isIgnored),
  );
  const groups = [
    ...Map.groupBy(bySender, ([, responses]) => responses.map(textOf).join("\n\n")).values(),
  ];
  const { message } = ofType[0]!.event;
  if (groups.length > 1 && message.field !== null)
    refuse(message, "it counts the votes of different roles in different ways");
  return groups.map((group) => ({ senders: group.map(([role]) => role), responses: group[0]![1] }));
};

/**
 * Finds out what a rule does if one sender votes `Echo(a)` and then `Echo(b)`. Returns true if the
 * rule ignores `Echo(b)`, and false if it counts `Echo(b)` like any other vote.
 * @throws OutsideFragment if the rule does neither.
 */
const checkFirstVoteOnly = (responses: readonly Response[]): boolean => {
  const seconds = responses.filter((response) => !isFresh(response) && !isRepeat(response));
  if (seconds.every(isIgnored)) return true;

  const firsts = Map.groupBy(responses.filter(isFresh), ({ location }) => location);
  for (const second of seconds) {
    const { message } = second.event;
    const first = firsts.get(second.location)!.find(({ event }) => event.message === message)!;
    if (textOf(first) !== textOf(second))
      refuse(message, "it neither ignores a sender's second vote, nor counts it like a first one");
  }
  return false;
};

/**
 * Rejects a model in which a loyal node may send both `Echo(a)` and `Echo(b)`, while receivers keep
 * only the first to arrive. One receiver could then count a and another b. A proof cannot express
 * that, since it only counts how many nodes have sent each vote.
 */
const refuseSecondVotes = (channels: readonly Channel[], locations: readonly Location[]): void => {
  const exclusive = channels.filter(
    ({ isExclusive, message }) => isExclusive && message.field !== null,
  );
  for (const rivals of Map.groupBy(exclusive, ({ message }) => message.type).values())
    for (const location of locations) {
      const [first, second] = rivals.filter((channel) => hasSentOn(location, channel));
      if (first && second)
        refuse(
          first.message,
          `it counts one vote of each sender, but a ${location.role.name} may send both ` +
            `${first.message.name} and ${second.message.name}`,
        );
    }
};

/**
 * For a synchronous model, returns the one round in which messages of a type arrive and are not
 * ignored.
 * @throws OutsideFragment (proofs do not support the model) if there are several such rounds, or if
 * the message is a vote and its rule does more than store the vote.
 */
const roundOf = (
  responses: readonly Response[],
  senders: readonly FamilyRole[],
  locations: readonly Location[],
): number => {
  const { message } = responses[0]!.event;
  const accepted = responses.filter((response) => !isIgnored(response));
  const isOfType = ({ type }: ConcreteMessage): boolean => type === message.type;
  const arrivals = locations
    .filter(({ role }) => senders.includes(role))
    .flatMap((from) => [
      ...(from.start !== null && from.sent.some(isOfType) ? [from] : []),
      ...from.reactions
        .flatMap(({ branches }) => branches.flatMap(({ to }) => to ?? []))
        .filter((to) => to.sent.some((sent) => isOfType(sent) && !from.sent.includes(sent))),
    ]);

  const rounds = new Set(
    [...accepted.map(({ location }) => location), ...arrivals].map(({ round }) => round),
  );
  if (rounds.size > 1)
    refuse(
      message,
      `it is sent for, or accepted in, rounds ${[...rounds].join(", ")}; use one type a round`,
    );

  const onlyStores = ({ location, branches }: Response) =>
    branches.length === 1 && branches[0]!.to === location;
  if (message.field !== null && !accepted.every(onlyStores))
    refuse(message, "in rounds, a vote is only stored; test thresholds in Round");
  return accepted[0]!.location.round;
};

/**
 * Rejects a synchronous model in which the order of a round's messages may matter. In each round, a
 * node must receive either only votes, or only non-vote messages from a single sender. Nodes read
 * their inbox in the order of the senders' ids, which the threshold automaton does not know.
 */
const refuseOrderDependence = (channels: readonly Channel[]): void => {
  const byTurn = Map.groupBy(channels, ({ message, round }) => `${message.receiver.name} ${round}`);
  for (const turnChannels of byTurn.values()) {
    const nonVote = turnChannels.find(({ message }) => message.field === null);
    const senders = new Set(turnChannels.flatMap((channel) => channel.senders));
    const isFromOne = senders.size === 1 && [...senders].every(hasOneNode);
    if (
      nonVote !== undefined &&
      !(isFromOne && turnChannels.every(({ message }) => message.field === null))
    )
      refuse(nonVote.message, "a round must bring either votes, or the messages of a single node");
  }
};

/**
 * Rejects a synchronous model if it may matter when a node reads its message to itself. Nodes read
 * a round's messages in the order of the senders' ids, and proofs abstract from ids. So in a round
 * with messages from other nodes, a node may do nothing with its own message but store it.
 */
const refuseOwnMessageOrder = (channels: readonly Channel[], location: Location): void => {
  const isAmongOthers = channels.some(
    ({ message, round }) => message.receiver === location.role && round === location.round,
  );
  const textOfState = ({ state, cleared }: Location): string =>
    `${location.role.node.state.encode(state).join()} ${cleared.join()}`;

  for (const { trigger, branches } of isAmongOthers ? location.reactions : [])
    if (
      trigger.kind === "own" &&
      (branches.length > 1 || textOfState(branches[0]!.to!) !== textOfState(location))
    )
      refuse(trigger.message, "among the messages of others, a node's own may only be stored");
};
