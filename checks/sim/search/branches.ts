/**
 * Expands one node of the simulator's systematic search tree. A node is a list of *deviations*:
 * non-default choices, such as a delay or a fault. This file runs the world with that list, and
 * collects every deviation that could be appended. The state of real code cannot be copied, so each
 * such branch is later run from the start.
 *
 * One reduction applies. If everything after an event is caused by that event, delaying it only
 * shifts the rest of the run in time. Unless some code then reads a clock, the delay is skipped.
 */
import { type ChoiceGroup, DEFAULT_WORLD_DURATION } from "../../results/constants.ts";
import { type ChoiceKind, type Deviation, replayStrategy } from "../kernel/choices.ts";
import { isLive } from "../kernel/event-loop.ts";
import { messageDelay } from "../kernel/link.ts";
import { LATENCY } from "../kernel/time.ts";
import { MAX_PENDING } from "../kernel/run.ts";
import type { Run, SimEvent } from "../kernel/interfaces.ts";
import { play, type Subject } from "./play.ts";
import { NO_CHOICES } from "./random.ts";

/** A non-default choice, such as a delay or a fault, that a run was offered but did not take. */
export interface Branch extends Deviation {
  /**
   * A hash of the run up to this choice. A later run that takes this branch must have the same hash
   * there; otherwise the simulated code is nondeterministic.
   */
  readonly digest: number;
  readonly group: ChoiceGroup;
}

const GROUPS: Readonly<Record<ChoiceKind, ChoiceGroup>> = {
  timing: "delays",
  order: "orders",
  cut: "cuts",
  reply: "cuts",
  outcome: "faults",
  before: "faults",
  after: "faults",
  io: "faults",
};

/**
 * Runs the world with the deviations (delays, reorderings and faults) in `path`. Returns as
 * `branches` each deviation that could follow them. `isReached` is false if the run differs from
 * the earlier runs that produced `path`, which means that the world is nondeterministic.
 * @param remaining how many deviations the caller will append to `path`. If it is 1, a delay that
 * would only make the same events happen later is returned in `skipped` instead of `branches`. If
 * it is more, such a delay is kept, since it may matter together with the next deviation.
 */
export const explore = async (subject: Subject, path: readonly Branch[], remaining: number) => {
  const candidates = [] as Branch[];
  const counts = { ...NO_CHOICES };
  const follow = replayStrategy(path);
  const slacks = new Map<string, Slack>();
  let taken = 0;
  let isOnPath = true;

  const result = await play(subject, { seed: subject.settings.seed }, (run) => (point) => {
    if (remaining === 1) run().onStep ??= (event: SimEvent) => noteSlack(slacks, run(), event);
    if (taken < path.length) {
      const value = follow(point);
      if (value !== null) isOnPath &&= run().digest === path[taken++]!.digest;
      return value;
    }

    counts[point.kind]++;
    if (remaining === 0) return null;
    const { name: site, count: index } = point;
    const { digest } = run();
    for (const value of point.menu().flat())
      candidates.push({ site, index, value, digest, group: GROUPS[point.kind] });
    return null;
  });

  const end = subject.settings.duration ?? DEFAULT_WORLD_DURATION;
  const branches: Branch[] = [];
  const skipped: Branch[] = [];
  for (const branch of candidates) {
    const slack = slacks.get(keyOf(branch));
    if (onlyShiftsTime(branch, slack, result.run, end)) skipped.push(branch);
    else branches.push(branch);
  }

  return { result, branches, skipped, counts, isReached: isOnPath && taken === path.length };
};

/** How far an event could have been delayed without passing another pending event. */
interface Slack {
  /** The number of the step in which the event ran. */
  readonly step: number;
  /** The earliest due time among the other pending events; infinite if there was none. */
  readonly until: number;
}

const keyOf = ({ site, index }: Pick<Deviation, "site" | "index">): string => `${site} #${index}`;

const noteSlack = (slacks: Map<string, Slack>, run: Run, { latency }: SimEvent): void => {
  if (latency === null || run.waiting.size > 0 || run.queue.pending.length > MAX_PENDING) return;

  const others = run.queue.pending.filter(isLive);
  const until = others.reduce((earliest, { due }) => Math.min(earliest, due), Infinity);
  slacks.set(keyOf(latency), { step: run.steps, until });
};

/**
 * Whether a delay is not worth trying, because the same events would just happen later. That is so
 * if the delayed run would still finish before `end` and before any other pending event is due, and
 * no code reads a clock from the delayed step on.
 * @param end the run's `duration`: the virtual time up to which faults and delays are injected.
 */
const onlyShiftsTime = (
  { value }: Branch,
  slack: Slack | undefined,
  run: Run,
  end: number,
): boolean => {
  if (slack === undefined || run.clockReadAt >= slack.step || !run.choices.isOpen) return false;

  const delay = messageDelay(run, value);
  return delay >= LATENCY && run.now + delay < Math.min(slack.until, end);
};
