/** Lets the search preempt a real server in the middle of a statement. */
import type { ChoiceMenu } from "../kernel/choices.ts";
import type { Machine } from "../kernel/interfaces.ts";
import { isDelay, JITTER, LATENCY } from "../kernel/time.ts";

/** Indices into the server's coming messages (-1: the last). A pause may end just after each. */
const TARGETS = [0, 3, 15, -1];

/**
 * The suffix of a choice that preempts two statements: the one that overtakes the first is itself
 * preempted at its second point, until the first has gone on. A single deviation can thus put an
 * earlier write between the two reads of a later function.
 */
const AND_BACK = " back";
const switchesBack = new WeakMap<Machine, { readonly until: number; pointsLeft: number }>();
const allows = (value: string): boolean => isDelay(value.replace(AND_BACK, ""));

/** Returns for how many ms, less than `limit`, a statement is preempted. The default is 0. */
export const choosePreemption = (machine: Machine, limit: number, series?: string): number => {
  const { run, name } = machine;
  if (!run.choices.variesOrders) return 0;

  const back = switchesBack.get(machine);
  if (
    series === undefined &&
    back !== undefined &&
    --back.pointsLeft === 0 &&
    run.now < back.until
  ) {
    const wait = back.until - run.now + LATENCY;
    if (wait < limit - JITTER[0]) return wait;
  }

  const options = { kind: "order", menu: () => menuOf(machine, limit), allows } as const;
  const site = series === undefined ? `preempt ${name}` : `preempt ${name}>${series}`;
  // A choice point is created only once, so update its options with this statement's limit.
  const point = Object.assign(run.choices.point(site, options), options);
  const value = run.choices.choose(point);
  if (value === null) return 0;

  const ms = Number.parseFloat(value);
  if (value.endsWith(AND_BACK)) switchesBack.set(machine, { until: run.now + ms, pointsLeft: 2 });
  run.noteDisturbance(ms + LATENCY);
  return ms;
};

const menuOf = ({ run: { now, reach }, name }: Machine, limit: number): ChoiceMenu => {
  const arrivals = (reach.arrivals.get(name) ?? []).filter((time) => time >= now);
  const gaps = TARGETS.flatMap((at) => arrivals.at(at) ?? []).map((time) => Math.round(time - now));
  // The timer that ends a preemption may fire late.
  const longest = Math.min(limit - JITTER[0], Math.max(reach.longest, JITTER[1]));

  return [...new Set([0, JITTER[1] - LATENCY, ...gaps])]
    .map((gap) => gap + LATENCY / 2)
    .filter((ms) => ms < longest)
    .toSorted((left, right) => left - right)
    .map((ms, at, all) => (at === all.length - 1 ? [`${ms}`, `${ms}${AND_BACK}`] : [`${ms}`]));
};
