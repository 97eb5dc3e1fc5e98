/**
 * What Node's documentation guarantees about an order of callbacks. The orders of real Node are
 * checked against it too, so it is not merely the simulator's reading.
 */
import { CALLS, isOnSocket, type Program } from "./programs.ts";

const TURN = ["timers", "pending", "poll", "pending", "check", "close"];

const after = (position: number, phase: string): number =>
  TURN[(position + 1) % TURN.length] === phase ? position + 1 : after(position + 1, phase);

/** Says which guarantee an order breaks, in whichever turns its I/O completes; null if none. */
export const brokenBy = (program: Program, text: string): string | null => {
  const order = text.split(" ").map(Number);
  const reasons = Array.from({ length: 2 ** order.length }, (_, late) =>
    brokenIf(program, order, (at) => (late & (1 << at)) !== 0),
  );
  return reasons.includes(null) ? null : reasons[0]!;
};

/** @param isLate whether I/O completes one turn later than it could. */
const brokenIf = (program: Program, order: number[], isLate: (at: number) => boolean) => {
  const phaseOf = (at: number): string => CALLS[program[at]!.call][0];
  /** The calls that were made and have not called back, with the position of the loop then. */
  const open = new Map([[0, -1]]);
  const isOfPool = (at: number): boolean =>
    phaseOf(at) === "poll" && !isOnSocket(program[at]!.call);
  let [position, collected, collectedAt] = [0, new Set<number>(), -1];
  for (const at of order) {
    const [phase, madeAt] = [phaseOf(at), open.get(at)!];
    // Work that is submitted in a poll before it collects the results of the thread pool can
    // complete in that poll.
    const mayJoin = isOfPool(at) && collected.has(at);
    const from = mayJoin && madeAt === position ? madeAt - 1 : madeAt;
    if (phase !== "microtask") position = after(Math.max(position - 1, from), phase);
    if (phase === "poll" && isLate(at)) position += TURN.length;
    if (isOfPool(at) && collectedAt < position)
      [collected, collectedAt] = [new Set(open.keys()), position];
    const earlier = [...open.keys()].slice(0, [...open.keys()].indexOf(at));
    const twin = earlier.find((other) => program[other]!.call === program[at]!.call);
    if (twin !== undefined && /^(?:tick|promise|timer|immediate)/.test(program[at]!.call))
      return `${at} overtakes ${twin}, which is in the same queue`;
    const { call, parent } = program[at]!;
    const tick = [...open.keys()].find((other) => program[other]!.call === "tick");
    if (call === "promise" && tick !== undefined && phaseOf(parent) !== "microtask")
      if (program[tick]!.parent === parent) return `promise ${at} overtakes tick ${tick}`;
    open.delete(at);
    for (const [other, since] of open) {
      const its = phaseOf(other);
      if (its === "microtask" && phase !== "microtask") return `${at} precedes microtask ${other}`;
      if (["pending", "check", "close"].includes(its) && after(since, its) < position)
        return `${other} misses its ${its} phase, since ${at} comes first`;
    }
    for (const [child, { parent }] of program.entries())
      if (parent === at) open.set(child, position);
  }
  return null;
};
