/** Replays the engine's counterexample in the synchronous reference semantics. */
import type { CheckReport, Counterexample, Step } from "../../../checks/results/report.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { SCENARIO } from "../names.ts";
import { arenaOf, see, type Arena } from "./arena.ts";
import { keyOfMessage } from "./domains.ts";
import { canWait, isOver, roundsWithoutTraitors } from "./termination.ts";
import { readingWith, type Read, type Turn } from "./turns.ts";
import { after, loyalTo, nextRound, startsOf, type World } from "./worlds.ts";

/** Returns the reason why a counterexample is invalid; null if it violates the property. */
export const traceError = (model: Model, report: CheckReport): string | null => {
  const { property, counterexample: trace } = report;
  if (property === null || trace === null)
    return (property === null) === (trace === null)
      ? null
      : "trace: violation and counterexample must be reported together";
  const arena = arenaOf(model, model.scenarios[SCENARIO]!.parameters);
  const coalition = [...arena.nodes.keys()].filter((at) =>
    trace.traitors.includes(arena.nodes[at]!.self),
  );
  if (!arena.coalitions.some((other) => other.join() === coalition.join()))
    return "trace: these nodes cannot be the traitors";
  const starts = startsOf(arena, coalition).filter(({ states }) =>
    arena.nodes.every(({ self }, at) => isSame(states[at], trace.initial[self])),
  );
  if (starts.length === 0) return "trace: invalid initial state";
  const faults = starts.map((start) => errorFrom(arena, property, trace, start));
  // Initial states with equal node states can differ in sent messages: one match is enough.
  return faults.includes(null) ? null : faults[0]!;
};

const errorFrom = (
  arena: Arena,
  property: string,
  trace: Counterexample,
  start: World,
): string | null => {
  const minRounds = roundsWithoutTraitors(arena, { talk: "useful", left: Infinity })!;
  let world = start;
  for (const [index, step] of trace.steps.entries()) {
    const next = follow(arena, world, step, minRounds);
    if (typeof next === "string") return `trace: turn ${index + 1}: ${next}`;
    world = next;
  }
  if (world.lies !== trace.lies) return `trace: it takes ${world.lies} lies, not ${trace.lies}`;
  if (world.length !== trace.length)
    return `trace: ${world.length} messages are read, not ${trace.length}`;
  const violated = arena.model.properties[property]!;
  const { kind, observation } = violated;
  if (kind === "atQuiescence" && !isOver(arena, world, minRounds))
    return "trace: the run has not ended";
  const loyal = loyalTo(arena, world.coalition);
  const isViolated =
    violated.holds(see(arena, loyal, observation, world.states)) === (kind === "sometimes");
  return isViolated ? null : "trace: its last state does not violate the property";
};

/** Replays one node's step in a synchronous round. Returns the next state, or why it is invalid. */
const follow = (arena: Arena, before: World, step: Step, minRounds: number): World | string => {
  const world = before.waiting.length > 0 ? before : nextRound(arena, before);
  if (isOver(arena, before, minRounds) && !canWait(arena, before))
    return "the run had already ended";
  const [at, ...waiting] = world.waiting;
  if (at === undefined || arena.nodes[at]!.self !== step.node) return "wrong node";
  if (step.action !== "turn" || step.round !== world.round) return "wrong round";
  const turn = { ...world, at, state: world.states[at]! };
  const said = saidIn(arena, turn, step);
  const reading = readingWith(arena, turn, said);
  const isRead = (one: Read, index: number): boolean =>
    one.from === said[index]?.from && one.message === said[index].message;
  if (reading.read.length !== said.length || !reading.read.every(isRead))
    return `the node cannot read these messages: ${JSON.stringify(step.reads)}`;
  if (reading.length !== step.reads.length)
    return `${step.reads.length} reads, expected ${reading.length}`;
  if (reading.lies > 0 !== step.lie) return `the reference counts ${reading.lies} lies`;
  if (!isSame(reading.state, step.state)) return "wrong next state";
  const sends = reading.sends.map(({ to, message: { tag, payload } }) => ({
    to: arena.nodes[to]!.self,
    tag,
    payload,
  }));
  if (!isSame(new Set(sends), step.sends)) return "wrong sent messages";
  return { ...after(world, at, reading), waiting };
};

/** Lists the messages that a node received in a counterexample step, skipping omitted ones. */
const saidIn = ({ nodes }: Arena, { at }: Turn, { reads }: Step): readonly Read[] =>
  reads.flatMap(({ from, message }) => {
    if (message === null) return [];
    const key = keyOfMessage(message.tag, Object(message.payload) as object);
    return [
      {
        from: nodes.findIndex(({ self }) => self === from),
        message: nodes[at]!.menu.find((known) => known.key === key)!,
      },
    ];
  });

/**
 * Deep equality that ignores set order, since reports serialise sets in an engine-defined order.
 */
const isSame = (ours: unknown, theirs: unknown): boolean => {
  if (ours instanceof Set)
    return (
      Array.isArray(theirs) &&
      theirs.length === ours.size &&
      [...ours].every((own) => theirs.some((other) => isSame(own, other)))
    );
  if (typeof ours !== "object" || ours === null) return ours === theirs;
  if (typeof theirs !== "object" || theirs === null) return false;
  const [left, right] = [Object.entries(ours), new Map<string, unknown>(Object.entries(theirs))];
  return left.length === right.size && left.every(([name, one]) => isSame(one, right.get(name)));
};
