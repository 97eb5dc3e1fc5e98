/** The coverage of guided searches, as plain data that can be sent between processes and added. */

export interface Counts {
  schedules: number;
  /** The steps that were taken, without those of the stored paths that schedules continue. */
  steps: number;
  /** The most distinct states that one search has visited. */
  states: number;
  ended: number;
  faultsAndLies: number;
  hasSeenQuiescence: boolean;
  /** The number of schedules of each length. */
  readonly lengths: Map<number, number>;
  /** Has every rule but the `BeforeMessage` hooks, which fire as part of other rules. */
  readonly rules: Map<string, number>;
  readonly witnesses: Map<string, number>;
  /**
   * The liveness properties whose goal a schedule has reached, or could not have reached later; and
   * the refinements whose abstract state a step has changed.
   */
  readonly decided: Set<string>;
  /** The `alwaysPossible` properties for which a search from some state did not end. */
  readonly open: Set<string>;
}

export const noCounts = (): Counts => ({
  schedules: 0,
  steps: 0,
  states: 0,
  ended: 0,
  faultsAndLies: 0,
  hasSeenQuiescence: false,
  lengths: new Map(),
  rules: new Map(),
  witnesses: new Map(),
  decided: new Set(),
  open: new Set(),
});

export const countIn = <Key>(counts: Map<Key, number>, key: Key, times = 1): void =>
  void counts.set(key, (counts.get(key) ?? 0) + times);

export const addCounts = (sum: Counts, more: Counts): void => {
  sum.schedules += more.schedules;
  sum.steps += more.steps;
  sum.states = Math.max(sum.states, more.states);
  sum.ended += more.ended;
  sum.faultsAndLies += more.faultsAndLies;
  sum.hasSeenQuiescence ||= more.hasSeenQuiescence;
  for (const [length, times] of more.lengths) countIn(sum.lengths, length, times);
  for (const [rule, times] of more.rules) countIn(sum.rules, rule, times);
  for (const [witness, times] of more.witnesses) countIn(sum.witnesses, witness, times);
  for (const name of more.decided) sum.decided.add(name);
  for (const name of more.open) sum.open.add(name);
};
