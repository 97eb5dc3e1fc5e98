/**
 * Brute-force liveness oracle: from each state, searches all cycles back to it while tracking
 * fairness obligations. Uses no SCC algorithm and no optimisations.
 */
export interface Vertex extends UnlabelledVertex {
  readonly isGoal: boolean;
  readonly isTrigger: boolean;
}

export interface UnlabelledVertex {
  /** Whether the state is outside the search bounds, so that its successors are unknown. */
  readonly isOutside: boolean;
  readonly edges: readonly Edge[];
  /**
   * The fairness conditions of the actions that are disabled in this state only because they have
   * reached their limit on occurrences.
   */
  readonly limited: readonly string[];
  /**
   * Whether any action is disabled here by its limit on occurrences, even one that only sends
   * messages that may be lost.
   */
  readonly isCutShort: boolean;
}

interface Edge {
  readonly to: number;
  readonly isFault: boolean;
  /** Whether the step is subject to fairness. */
  readonly isRequired: boolean;
  /** The fairness conditions that taking this step satisfies, even if the step itself is unfair. */
  readonly fairnessClasses: readonly string[];
}

/** Whether a fairness condition is strong. */
export const isStrong = (name: string): boolean => name.endsWith("!");

export type Verdict = "holds" | "violated" | "undecided";

/** Checks AG (trigger => EF goal), reaching the goal without faults. All vertices must be reachable. */
export const checkAlwaysPossible = (graph: readonly Vertex[]): Verdict =>
  worstOf(graph, (vertex, from) => {
    if (vertex.isOutside || !vertex.isTrigger) return "holds";
    const reached = reachedFrom([from], (at) =>
      graph[at]!.edges.flatMap(({ to, isFault }) => (isFault ? [] : [to])),
    ).map((at) => graph[at]!);
    if (reached.some(({ isGoal, isOutside }) => isGoal && !isOutside)) return "holds";
    const isOpen = reached.some(({ isOutside, isCutShort }) => isOutside || isCutShort);
    return isOpen ? "undecided" : "violated";
  });

/** Checks leads-to: every fair run reaches the goal after each trigger. */
export const checkLeadsTo = (graph: readonly Vertex[]): Verdict => {
  const isPending = (at: number): boolean => !graph[at]!.isGoal;
  const starts = [...graph.keys()].filter((at) => graph[at]!.isTrigger && isPending(at));
  const onwards = (at: number): readonly number[] =>
    graph[at]!.edges.map(({ to }) => to).filter(isPending);
  return worstOf(reachedFrom(starts, onwards), (at) => {
    if (graph[at]!.isOutside) return "undecided";
    if (hasFairCycle(graph, at, true)) return "violated";
    return hasFairCycle(graph, at, false) ? "undecided" : "holds";
  });
};

/** Checks <>[] goal: no fair run leaves the goal infinitely often, or may do so past a bound. */
export const checkEventuallyAlways = (graph: readonly Vertex[]): Verdict => {
  const whole = graph.map((vertex) => ({ ...vertex, isGoal: false }));
  return worstOf(graph, ({ isOutside, isGoal, limited }, at) => {
    if (isOutside) return "undecided";
    if (!isGoal && hasFairCycle(whole, at, true)) return "violated";
    return limited.length > 0 && hasFairCycle(whole, at, false) ? "undecided" : "holds";
  });
};

const worstOf = <T>(items: readonly T[], verdictOf: (item: T, at: number) => Verdict): Verdict => {
  let worst: Verdict = "holds";
  for (const [at, item] of items.entries()) {
    const verdict = verdictOf(item, at);
    if (verdict === "violated") return verdict;
    if (verdict === "undecided") worst = verdict;
  }
  return worst;
};

const reachedFrom = (
  starts: readonly number[],
  next: (at: number) => readonly number[],
): readonly number[] => {
  const reached = new Set(starts);
  for (const at of reached) for (const other of next(at)) reached.add(other);
  return [...reached];
};

/**
 * Whether a fair run can stop in a state, or revisit it infinitely often, without reaching the
 * liveness goal.
 * @param withLimited whether fairness treats an action as enabled if only its limit on occurrences
 * disables it.
 */
const hasFairCycle = (graph: readonly Vertex[], home: number, withLimited: boolean): boolean => {
  const known: (readonly string[])[] = [];
  const obligationsAt = (at: number) => (known[at] ??= obligationsOf(graph[at]!, withLimited));
  const obligations = [...new Set(obligationsAt(home))];
  if (obligations.length === 0) return true;
  // Search for a fair cycle. Each search node pairs a state with the conditions that are still
  // starved, and the strong ones that have been met. A weak one is starved while it has been enabled
  // since the start, and a strong one once it has been enabled.
  const situations = new Map([["", { at: home, starved: obligations, met: [] as string[] }]]);
  for (const situation of situations.values())
    for (const { to, fairnessClasses } of graph[situation.at]!.edges) {
      if (graph[to]!.isGoal || graph[to]!.isOutside) continue;
      const there = obligationsAt(to);
      const met = sorted([...situation.met, ...fairnessClasses.filter(isStrong)]);
      const starved = sorted([...situation.starved, ...there.filter(isStrong)]).filter((name) =>
        isStrong(name)
          ? !met.includes(name)
          : there.includes(name) && !fairnessClasses.includes(name),
      );
      if (to === home && starved.length === 0) return true;
      situations.set(`${to} ${starved.join()} / ${met.join()}`, { at: to, starved, met });
    }
  return false;
};

/** The fairness conditions that are enabled in a state. */
export const obligationsOf = (
  { edges, limited }: UnlabelledVertex,
  withLimited: boolean,
): readonly string[] => [
  ...edges.flatMap(({ isRequired, fairnessClasses }) => (isRequired ? fairnessClasses : [])),
  ...(withLimited ? limited : []),
];

const sorted = (names: readonly string[]): string[] => [...new Set(names)].toSorted();
