/** Runs without rounds, on a `bag` network. A traitor's message is read the moment that it is made. */
import type { NodeId } from "../../models/language/protocol.ts";
import { closure, type Graph, type Step, type Work } from "./closure.ts";
import { bagOf, type Locals, type Message, type System } from "./system.ts";

interface State {
  readonly locals: Locals;
  /** The messages in flight between loyal nodes. */
  readonly bag: readonly Message[];
  /** The signatures that have been sent to a traitor. */
  readonly known: ReadonlySet<string>;
}

export const exploreWithoutRounds = (system: System, work: Work): Graph<State> => {
  const { apart = [], perfect = [] } = system.scenario;
  const isOpen = ([from, to]: Message) => apart.includes(from) === apart.includes(to);
  const sending = ({ locals, bag, known }: State, sent: readonly Message[]): State => ({
    locals,
    bag: bagOf([...bag, ...sent.filter(([, to]) => to in locals)]),
    known: system.learn(known, sent.filter(isOpen), locals),
  });

  const stepsOf = (state: State, node: NodeId): Step<State>[] => {
    const { locals, bag, known } = state;
    const local = locals[node]!;
    const steps: Step<State>[] = [];
    const take = (effect: ReturnType<System["fire"]>, needsTraitor: boolean, rest = bag) => {
      if (effect === null) return;
      const changed = { locals: { ...locals, [node]: effect.local }, bag: rest, known };
      const next = sending(changed, effect.sent);
      if (needsTraitor && system.cuts(effect.sent, next.bag)) return;
      steps.push({ state: next, needsTraitor });
    };

    for (const [at, message] of bag.entries())
      if (message[1] === node && isOpen(message))
        take(system.deliver(message, local), false, bag.toSpliced(at, 1));

    for (const traitor of system.everyone.filter((other) => !(other in locals)))
      for (const message of system.forgeries(traitor, node, locals, known).filter(isOpen))
        take(system.deliver(message, local), true);

    // No node crashes here, so a perfect failure detector can report only a traitor.
    for (const { tag, payload } of system.eventsOf(system.roleOf(node).timers)) {
      const isDetector = perfect.includes(tag);
      if (!isDetector || !((Object.values(payload)[0] as NodeId) in locals))
        take(system.fire(node, local, tag, payload), isDetector);
    }
    return steps;
  };

  const starts = system
    .coalitions()
    .flatMap((traitors) => system.starts(traitors))
    .map(({ locals, sent }) => sending({ locals, bag: [], known: new Set() }, sent));
  return closure(
    starts,
    (state) => (Object.keys(state.locals) as NodeId[]).flatMap((node) => stepsOf(state, node)),
    work,
  );
};
