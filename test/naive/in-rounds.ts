/** Runs in synchronous rounds. A step is one turn, which is itself a closure over single messages. */
import type { NodeId } from "../../models/language/protocol.ts";
import { closure, type Graph, keyOf, type Step, type Work } from "./closure.ts";
import { bagOf, type Locals, type Message, type System } from "./system.ts";

interface State {
  readonly locals: Locals;
  readonly round: number;
  /** The loyal nodes that have yet to take their turn in this round; none at the end of a run. */
  readonly waiting: readonly NodeId[];
  /** What loyal nodes sent in the previous round, and no loyal node has read yet. */
  readonly inbox: readonly Message[];
  /** What they have sent in this round. */
  readonly outbox: readonly Message[];
  readonly hasFired: boolean;
  /** The signatures that traitors have read in earlier rounds. */
  readonly known: ReadonlySet<string>;
}

/** A turn in progress. */
interface Reading {
  readonly local: object;
  readonly unread: readonly Message[];
  /** In the fixed order, the number of senders whose messages are over. */
  readonly place: number;
  readonly sent: readonly Message[];
  readonly hasFired: boolean;
  readonly needsTraitor: boolean;
}

/** Every way in which a turn can end. */
const turnsOf = (system: System, state: State, unread: readonly Message[], work: Work) => {
  const { locals, round, known } = state;
  const node = state.waiting[0]!;
  const isAnyOrder = system.inboxOrder === "any";
  const after = (reading: Reading, effect: ReturnType<System["fire"]>): Reading =>
    effect === null
      ? reading
      : {
          ...reading,
          local: effect.local,
          sent: bagOf([...reading.sent, ...effect.sent]),
          hasFired: true,
        };

  const fromLoyal = (reading: Reading, at: number): Reading =>
    after(
      { ...reading, unread: reading.unread.toSpliced(at, 1) },
      system.deliver(reading.unread[at]!, reading.local, { round }),
    );
  const fromTraitor = (reading: Reading, traitor: NodeId): Reading[] =>
    system.forgeries(traitor, node, locals, known).flatMap((message) => {
      const effect = system.deliver(message, reading.local, { round });
      if (effect === null) return [];
      if (effect.sent.length === 0 && keyOf(effect.local) === keyOf(reading.local)) return [];
      const next = after({ ...reading, needsTraitor: true }, effect);
      return system.cuts(effect.sent, next.sent) ? [] : [next];
    });

  const inAnyOrder = (reading: Reading): Reading[] => [
    ...reading.unread.map((_, at) => fromLoyal(reading, at)),
    ...system.everyone.flatMap((sender) => (sender in locals ? [] : fromTraitor(reading, sender))),
  ];
  const inFixedOrder = (reading: Reading): Reading[] => {
    const sender = system.everyone[reading.place];
    if (sender === undefined) return [];
    const passed = { ...reading, place: reading.place + 1 };
    if (!(sender in locals)) return [passed, ...fromTraitor(reading, sender)];
    const at = reading.unread.findIndex(([from]) => from === sender);
    return [at === -1 ? passed : fromLoyal(reading, at)];
  };

  const local = locals[node]!;
  const { states } = closure<Reading>(
    [{ local, unread, place: 0, sent: [], hasFired: false, needsTraitor: false }],
    (reading) =>
      (isAnyOrder ? inAnyOrder : inFixedOrder)(reading).map((next) => ({
        state: next,
        needsTraitor: next.needsTraitor,
      })),
    work,
  );
  return states
    .filter((last) => (isAnyOrder ? last.unread.length === 0 : !system.everyone[last.place]))
    .map((last) => after(last, system.fire(node, last.local, "Round", { round })));
};

const LAST_AWAITED_ROUND = 60;

type Call = (node: NodeId, local: object, round: number) => readonly ReturnType<System["fire"]>[];

/** Whether a call has an effect on a loyal node, in the round that a state begins or a later one. */
const hasEffectFrom = ({ waiting, locals, round: first }: State, call: Call): boolean =>
  waiting.some((node) => {
    const local = locals[node]!;
    for (let round = first; round <= LAST_AWAITED_ROUND; round++)
      for (const effect of call(node, local, round))
        if (effect !== null && (effect.sent.length > 0 || keyOf(effect.local) !== keyOf(local)))
          return true;
    return false;
  });

const actsLater = (system: System, state: State): boolean =>
  hasEffectFrom(state, (node, local, round) => [system.fire(node, local, "Round", { round })]);

const listensLater = (system: System, state: State): boolean => {
  const { waiting, locals, known } = state;
  const traitors = system.everyone.filter((node) => !(node in locals));
  const menus = new Map(
    waiting.map((node) => [
      node,
      traitors.flatMap((traitor) => system.forgeries(traitor, node, locals, known)),
    ]),
  );
  return hasEffectFrom(state, (node, local, round) =>
    menus.get(node)!.map((message) => system.deliver(message, local, { round })),
  );
};

const explore = (
  system: System,
  coalitions: readonly (readonly NodeId[])[],
  minRounds: number,
  work: Work,
): Graph<State> => {
  const begin = (
    round: number,
    locals: Locals,
    inbox: readonly Message[],
    known: ReadonlySet<string>,
  ): State => {
    const waiting = system.everyone.filter((node) => node in locals);
    return { locals, round, waiting, inbox, outbox: [], hasFired: false, known };
  };

  const turns = new Map<string, readonly Reading[]>();
  const stepsOf = (state: State): Step<State>[] => {
    const { round, known } = state;
    const [node, ...waiting] = state.waiting;
    if (node === undefined) return [];

    const unread = state.inbox.filter(([, to]) => to === node);
    const inbox = state.inbox.filter(([, to]) => to !== node);
    const key = keyOf([node, state.locals[node], unread, round, known, Object.keys(state.locals)]);
    if (!turns.has(key)) turns.set(key, turnsOf(system, state, unread, work));

    return turns.get(key)!.flatMap(({ local, sent, needsTraitor, ...turn }) => {
      const locals = { ...state.locals, [node]: local };
      const outbox = bagOf([...state.outbox, ...sent]);
      const hasFired = state.hasFired || turn.hasFired;
      const here = {
        state: { locals, round, waiting, inbox, outbox, hasFired, known },
        needsTraitor,
      };
      if (waiting.length > 0) return [here];

      const next = begin(round + 1, locals, outbox, system.learn(known, inbox, locals));
      if (hasFired || round + 1 < minRounds || actsLater(system, next))
        return [{ state: next, needsTraitor }];
      return listensLater(system, next) ? [here, { state: next, needsTraitor: true }] : [here];
    });
  };

  const starts = coalitions.flatMap((traitors) => system.starts(traitors));
  return closure(
    starts.map(({ locals, sent }) => begin(0, locals, sent, new Set())),
    stepsOf,
    work,
  );
};

export const exploreInRounds = (system: System, work: Work): Graph<State> => {
  const allLoyal = explore(system, [[]], 0, work);
  const coalitions = system.coalitions();
  if (coalitions.every(({ length }) => length === 0)) return allLoyal;
  const longest = allLoyal.states.reduce((most, { round }) => Math.max(most, round + 1), 0);
  return explore(system, coalitions, longest, work);
};
