/**
 * Extracts the threshold automaton of a model, by a breadth-first search over the local states of a
 * single node. In each location, it runs the model's rule for every possible event, once for each
 * combination of results of the rule's threshold tests (`paths.ts`). Each new resulting state is a
 * new location.
 *
 * A *location* (`LocalControl` in `../automaton.ts`) is a node's state without the votes of other
 * nodes, which are only counted. It also records the node's broadcasts (`sent`), its pending
 * messages to itself (`unread`), and the fields whose votes it has discarded (`cleared`). In
 * synchronous rounds, `turn` says whether the node is before or during its part of a round, or done
 * for good. Storing another node's vote does not itself change the location, so each branch of a
 * rule records that in its flag `stores`.
 *
 * Invariant: whatever step a node can take at any size is a branch of the automaton. A model for
 * which that cannot be ensured is rejected with `OutsideFragment`.
 */
import { subsetsOf } from "../../../base/combinatorics.ts";
import { MAX_ROUNDS } from "../../../semantics/rounds/run.ts";
import type { Solver } from "../../solver/solver.ts";
import {
  type Automaton,
  type RuleBranch,
  type ConcreteMessage,
  type LocalControl,
  type Location,
  type Move,
  type RuleReaction,
  testText,
} from "../automaton.ts";
import type { FamilyRole } from "../family.ts";
import { OutsideFragment } from "../fragment.ts";
import { connectChannels, type Response } from "./channels.ts";
import { createFeasibilityTest } from "./feasibility.ts";
import type { SymbolicModel } from "./paths.ts";
import { ruleFor, type StepEffect, type LocalEvent } from "./opaque-runner.ts";

const MAX_LOCATIONS = 400;

type OpenLocation = Location & { readonly reactions: RuleReaction[] };

/**
 * Builds a model's threshold automaton by exploring all local states of a node of each role.
 * @param pause is awaited between locations, and may throw to stop.
 * @throws OutsideFragment if the model cannot be expressed as such an automaton.
 */
export const extractAutomaton = async (
  model: SymbolicModel,
  solver: Solver,
  pause: () => Promise<void>,
): Promise<Automaton> => {
  const { family } = model;
  const isFeasible = createFeasibilityTest(family, model.sizes, solver);
  const found = new Map<string, OpenLocation>();
  const internLocation = (control: LocalControl, start: number | null = null): OpenLocation =>
    found.getOrInsertComputed(`${model.keyOf(control)} ${control.round} ${control.turn}`, () => ({
      ...control,
      index: found.size,
      start,
      reactions: [],
    }));

  for (const role of family.roles)
    for (const [start, { stores: _, ...effect }] of model.starts(role).entries())
      internLocation({ ...effect, role, round: 0, turn: "before" }, start);

  const responses: Response[] = [];
  // Iterating over a map also visits the entries added meanwhile, so `found` is the search's queue.
  for (const location of found.values()) {
    await pause();
    if (location.turn === "done") refuseLateSteps(model, location);
    for (const event of location.turn === "done" ? [] : eventsAt(model, location)) {
      const branches: RuleBranch[] = [];
      for (const { tests, effect } of model.paths(location, event)) {
        if (!(await isFeasible(tests))) continue;
        const next = successorOf(model, location, event, effect);
        branches.push({ tests, to: next && internLocation(next), stores: effect?.stores ?? false });
      }

      if (found.size > MAX_LOCATIONS)
        throw new OutsideFragment(
          ruleFor(location.role, event),
          `nodes have more than ${MAX_LOCATIONS} local states, not counting the votes of others`,
        );
      if (event.kind === "message")
        responses.push({ location, event, branches: mergeBranches(branches) });
      else location.reactions.push({ trigger: event, branches: mergeBranches(branches) });
    }
  }

  // Each message was tried with every role as its sender, but the automaton only counts senders. So
  // merge the roles that a rule treats equally into *channels*, such as "`Echo(a)` from any
  // replica", and give each location its reactions to those channels.
  const locations = [...found.values()];
  const { channels, reactions } = connectChannels(family, locations, responses);
  for (const [{ index }, reaction] of reactions) locations[index]!.reactions.push(reaction);
  const moves = locations.flatMap((from) =>
    from.reactions.flatMap(({ trigger, branches }) =>
      branches.flatMap(({ to, ...branch }): Move[] =>
        to === null || to === from ? [] : [{ ...branch, from, to, trigger }],
      ),
    ),
  );
  if (family.mayDuplicate) refuseOwnDuplicates(model, moves);
  return { family, locations, channels, moves };
};

/**
 * Rejects a model in which a duplicate of a node's message to itself may have an effect. In the
 * automaton, a node reads such a message only once.
 */
const refuseOwnDuplicates = (model: SymbolicModel, moves: readonly Move[]): void => {
  const outgoing = Map.groupBy(moves, ({ from }) => from);
  for (const message of model.messages) {
    const event = { kind: "own", message } as const;
    const reading = moves.filter(
      ({ trigger }) => trigger.kind === "own" && trigger.message === message,
    );
    const later = new Set(reading.map(({ to }) => to));
    for (const location of later) {
      for (const { to } of outgoing.get(location) ?? []) later.add(to);
      const unchanged = model.keyOf({ ...location, sent: [], unread: [] });
      for (const { effect } of model.paths(location, event))
        if (effect !== null && model.keyOf({ ...location, ...effect }) !== unchanged)
          throw new OutsideFragment(
            message.type,
            `the network may repeat a node's ${message.name} to itself; return null the second time`,
          );
    }
  }
};

/**
 * Lists the events on which to run a node's rules in one local state: timers and requests, the
 * node's messages to itself, each message from each role that could send it, and the end of a
 * synchronous round.
 */
const eventsAt = (model: SymbolicModel, location: LocalControl): readonly LocalEvent[] => {
  const { role, unread, cleared } = location;
  const messages = model.messages.filter(({ receiver }) => receiver === role);
  const byField = Map.groupBy(messages, ({ field }) => field);
  // A rule may ask whether the sender has voted before. So try a vote with every set of earlier
  // votes that its `field` could hold from that sender. There are none if the message is no vote,
  // or if the node has emptied the field.
  const priorsOf = ({ field }: ConcreteMessage) =>
    field === null || cleared.includes(field) ? [[]] : subsetsOf(byField.get(field)!);
  // In synchronous rounds, a node reads its messages to itself (`unread`) in a fixed order, and all
  // before its round ends, so only the first can be next. Without rounds, any can be next.
  const { inRounds } = model.family.instance;
  const endsTurn = inRounds && unread.length === 0;
  return [
    ...role.node.inputs.map((input) => ({ kind: "input", input }) as const),
    ...(inRounds ? unread.slice(0, 1) : unread).map(
      (message) => ({ kind: "own", message }) as const,
    ),
    ...messages.flatMap((message) =>
      model
        .sendersTo(role)
        .flatMap((sender: FamilyRole) =>
          priorsOf(message).map((prior) => ({ kind: "message", message, sender, prior }) as const),
        ),
    ),
    ...(endsTurn ? [{ kind: "round" } as const] : []),
  ];
};

/**
 * Returns a node's local state after a rule has handled an event. Returns null if the node takes no
 * step because the rule is not enabled.
 * @param effect the result of the rule; null if the rule returned null.
 */
const successorOf = (
  model: SymbolicModel,
  location: LocalControl,
  event: LocalEvent,
  effect: StepEffect | null,
): LocalControl | null => {
  const { inRounds } = model.family.instance;
  if (effect === null && (!inRounds || event.kind === "message")) return null;

  const refuse = (reason: string): never => {
    throw new OutsideFragment(ruleFor(location.role, event), reason);
  };
  const { state, ownVotes, cleared, sent, unread } = effect ?? {
    ...location,
    sent: [],
    unread: [],
  };
  const waiting = location.unread.filter(
    (message) => event.kind !== "own" || message !== event.message,
  );
  const addMessages = (
    old: readonly ConcreteMessage[],
    added: readonly ConcreteMessage[],
  ): readonly ConcreteMessage[] => {
    for (const { name } of added.filter((message) => old.includes(message)))
      refuse(`it may send ${name} a second time`);
    if (added.length > 0 && inRounds && event.kind !== "round")
      refuse("it sends a message; in rounds, only Round and initial may");
    return model.messages.filter((message) => old.includes(message) || added.includes(message));
  };

  const { role, round, turn } = location;
  const next = { role, state, ownVotes, cleared, round, turn };
  const successor = {
    ...next,
    sent: addMessages(location.sent, sent),
    unread: addMessages(waiting, unread),
  };
  if (event.kind === "round")
    return { ...successor, round: round + 1, turn: effect === null ? "done" : "before" };
  return inRounds && model.keyOf(successor) !== model.keyOf(location)
    ? { ...successor, turn: "during" }
    : successor;
};

/**
 * Rejects a synchronous model in which a node sits out a round (its rule `Round` returns null), but
 * can act again later. A run ends as soon as all nodes sit out a round, so that later step might
 * never happen.
 */
const refuseLateSteps = (model: SymbolicModel, location: Location): void => {
  for (let round = location.round; round < MAX_ROUNDS; round++)
    for (const event of eventsAt(model, location)) {
      if (round > location.round && model.declines({ ...location, round }, event)) continue;
      const paths = model.paths({ ...location, round }, event, round === location.round);
      if (paths.every(({ effect }) => effect === null)) continue;
      throw new OutsideFragment(
        ruleFor(location.role, event),
        `it fires in round ${round}, after Round has declined; ` +
          (event.kind === "round"
            ? "while a node waits, return become(node)"
            : "accept a message only in its own round"),
      );
    }
};

/**
 * Simplifies the decision tree that a rule's branches form. It removes each threshold test that has
 * only one feasible result, or whose two results lead to the same behaviour.
 */
const mergeBranches = (branches: readonly RuleBranch[], depth = 0): readonly RuleBranch[] => {
  if (branches.every(({ tests }) => tests.length === depth)) return branches;

  const [no, yes] = [false, true].map((answer) =>
    mergeBranches(
      branches.filter(({ tests }) => tests[depth]!.isMet === answer),
      depth + 1,
    ),
  ) as [readonly RuleBranch[], readonly RuleBranch[]];
  const textOf = (subtree: readonly RuleBranch[]): string =>
    subtree
      .map(({ tests, to, stores }) =>
        [tests.slice(depth + 1).map(testText), to?.index, stores].join(),
      )
      .join("\n");

  if (no.length > 0 && yes.length > 0 && textOf(no) !== textOf(yes)) return [...no, ...yes];
  return (no.length > 0 ? no : yes).map((branch) => ({
    ...branch,
    tests: branch.tests.toSpliced(depth, 1),
  }));
};
