/**
 * Runs the rules of single nodes on sample messages, to compare their real states with those of
 * `recursion.shows`. A whole run of a large instance would take minutes.
 */
import { alternativesOf } from "../../../models/language/one-of.ts";
import type { Outcome, Send } from "../../../models/language/protocol.ts";
import { range } from "../../base/collections.ts";
import { Random } from "../../base/random.ts";
import { orNull } from "../../base/values.ts";
import { applyRule, type NamedRule, uncheckedOf } from "../../model/apply.ts";
import { initialOutcomes } from "../../model/initial.ts";
import { checkedState, type Instance, instanceOf, type Node } from "../../model/instance.ts";
import { writtenModelOf } from "../../model/store-clients.ts";
import type { StrategyMessage } from "../../semantics/adversary/strategy.ts";
import { MAX_ROUNDS } from "../../semantics/rounds/run.ts";
import { hasLongRuns, type Roles, rolesOf, votingOf } from "./recursion.ts";
import { messagesPerLieutenant } from "./strategy-counts.ts";
import { toModelMessage } from "./strategy.ts";

/** If a lieutenant receives more messages than this, a smaller instance is sampled. */
const MAX_MESSAGES = 50;
const PARAMETER_CAPS = [5, 4, 3];
const RUNS_WITH_LIES = 12;
const RUNS_WITH_SILENCE = 3;

/** Returns the instance, or one with smaller parameters if it is large; null if all are too large. */
export const instanceToSample = (instance: Instance): Instance | null => {
  if (isSmall(instance)) return instance;

  const { model, scenarioName: scenario, bugName: bug } = instance;
  for (const cap of PARAMETER_CAPS) {
    const capped = Object.entries(instance.parameters).map(([name, value]) => [
      name,
      typeof value === "number" ? Math.min(value, cap) : value,
    ]);
    const choice = { scenario, parameters: Object.fromEntries(capped), ...(bug && { bug }) };
    const smaller = orNull(() => instanceOf(writtenModelOf(model), choice));
    if (smaller !== null && orNull(() => isSmall(smaller))) return smaller;
  }
  return hasLongRuns(rolesOf(instance)) ? null : instance;
};

export const isSmall = (instance: Instance): boolean => {
  const { lieutenants, relays } = rolesOf(instance);
  return messagesPerLieutenant(lieutenants.length, relays) <= MAX_MESSAGES;
};

export interface LieutenantSample {
  readonly node: Node;
  readonly initial: object;
  readonly messages: readonly StrategyMessage[];
  /** What the recursion has the node relay; empty if a message is missing. */
  readonly relayed: readonly StrategyMessage[];
  /** The order that the recursion decides; null if a message is missing, as it has no default. */
  readonly decision: number | null;
}

/** Draws what a lieutenant receives: each order unanimously, then with lies, then with omissions. */
export const lieutenantSamplesOf = (
  instance: Instance,
  roles: Roles,
): readonly LieutenantSample[] => {
  const { lieutenants, relays, recursion } = roles;
  if (lieutenants.length === 0) return [];
  const { orders, vote } = votingOf(recursion);
  const starts = initialOutcomes(instance);
  const random = new Random(1);

  return range(orders + RUNS_WITH_LIES + RUNS_WITH_SILENCE).map((run) => {
    const node = lieutenants[run % lieutenants.length]!;
    const initial = starts[node.index]![random.below(starts[node.index]!.length)]!.state;
    const messages: StrategyMessage[] = [];
    const relayed: StrategyMessage[] = [];
    const relayAlong = (path: readonly number[]): number => {
      const order = run < orders ? run : random.below(orders);
      messages.push(toModelMessage({ instance, roles }, { path, to: node.index, order }));
      const tally = range(orders).map(() => 0);
      for (const { index } of path.length < relays ? lieutenants : [])
        if (index !== node.index && !path.includes(index)) {
          relayed.push(
            toModelMessage({ instance, roles }, { path: [...path, node.index], to: index, order }),
          );
          tally[relayAlong([...path, index])]!++;
        }
      return vote(order, tally);
    };

    const decision = relayAlong([]);
    messages.sort((a, b) => a.from - b.from);
    const silence = run - orders - RUNS_WITH_LIES;
    if (silence < 0) return { node, initial, messages, relayed, decision };
    return {
      node,
      initial,
      messages: messages.filter(() => random.below(silence + 1) > 0),
      relayed: [],
      decision: null,
    };
  });
};

/** All messages that a lieutenant receives if every general passes on the same order. */
export const unanimousMessagesOf = (
  setup: { readonly instance: Instance; readonly roles: Roles },
  { index: to }: Node,
  order: number,
): readonly StrategyMessage[] => {
  const { lieutenants, relays } = setup.roles;
  const along = (path: readonly number[]): readonly StrategyMessage[] => [
    toModelMessage(setup, { path, to, order }),
    ...(path.length < relays ? lieutenants : [])
      .filter(({ index }) => index !== to && !path.includes(index))
      .flatMap(({ index }) => along([...path, index])),
  ];
  return along([]);
};

export interface SampleSend {
  readonly send: Send;
  /** The round in which the message arrives. */
  readonly round: number;
}

/** A call of a rule, which `run` repeats. */
interface SampleCall {
  readonly rule: string;
  readonly run: () => readonly Outcome<object>[];
}

/**
 * Runs one node until it is idle after the last relay. Returns its state after each round, all
 * that it has sent, and the calls of its rules.
 * @throws InvalidModel
 */
export const runSingleNode = (
  { nodes }: Instance,
  { relays }: Roles,
  { node, initial, messages }: Omit<LieutenantSample, "relayed" | "decision">,
) => {
  const states: object[] = [];
  const sends: SampleSend[] = [];
  const calls: SampleCall[] = [];
  let state = initial;
  const fire = ({ rule, name }: NamedRule, event: object): boolean => {
    const before = state;
    const run = () =>
      alternativesOf(uncheckedOf(rule)(before, event, node.context)).map(({ outcome }) => outcome);
    calls.push({ rule: name, run });

    const outcome = applyRule(rule, state, Object.freeze(event), node.context, { rule: name });
    // Sets and maps are put into canonical order after every rule, as in a real run.
    if (outcome !== null) state = checkedState(node, outcome.state, { rule: name });
    for (const send of outcome?.sends ?? []) sends.push({ send, round: states.length + 1 });
    return outcome !== null;
  };

  for (const round of range(relays + MAX_ROUNDS)) {
    for (const { from, tag, payload } of messages.filter((message) => message.round === round))
      fire(node.receives[tag]!, { ...payload, from: nodes[from]!.id, round });
    const hasFired = fire(node.roundEnd!, { round });
    states.push(state);
    if (!hasFired && round > relays) break;
  }
  return { states, sends, calls };
};

/** Lists the rule calls of sample runs of the commander and the lieutenants. Skips runs that throw. */
export const sampleCallsOf = (instance: Instance): readonly SampleCall[] => {
  const roles = rolesOf(instance);
  const node = roles.commander;
  const ofCommander = initialOutcomes(instance)[node.index]!.map(({ state }) => ({
    node,
    initial: state,
    messages: [],
  }));
  // Every passing check makes these runs, so use only every fourth sample to save time. Those
  // samples still include lies and omissions.
  const ofLieutenants = lieutenantSamplesOf(instance, roles).filter((_, at) => at % 4 === 0);
  return [...ofCommander, ...ofLieutenants].flatMap(
    (sample) => orNull(() => runSingleNode(instance, roles, sample).calls) ?? [],
  );
};
