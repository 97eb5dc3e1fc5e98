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
  /** Whether the step is subject to weak fairness. */
  readonly isRequired: boolean;
  /** The fairness conditions that taking this step satisfies, even if the step itself is unfair. */
  readonly fairnessClasses: readonly string[];
}

export type Verdict = "holds" | "violated" | "undecided";

/** Checks AG EF goal, reaching the goal without faults. All vertices must be reachable. */
export const checkAlwaysPossible = (graph: readonly Vertex[]): Verdict => {
  const verdicts = graph.map((vertex, from): Verdict => {
    if (vertex.isOutside) return "holds";
    const reached = reachedFrom([from], (at) =>
      graph[at]!.edges.flatMap(({ to, isFault }) => (isFault ? [] : [to])),
    ).map((at) => graph[at]!);
    if (reached.some(({ isGoal, isOutside }) => isGoal && !isOutside)) return "holds";
    const isOpen = reached.some(({ isOutside, isCutShort }) => isOutside || isCutShort);
    return isOpen ? "undecided" : "violated";
  });
  return worstOf(verdicts);
};

/** Checks leads-to: every fair run reaches the goal after each trigger. */
export const checkLeadsTo = (graph: readonly Vertex[]): Verdict => {
  const isPending = (at: number): boolean => !graph[at]!.isGoal;
  const starts = [...graph.keys()].filter((at) => graph[at]!.isTrigger && isPending(at));
  const onwards = (at: number): readonly number[] =>
    graph[at]!.edges.map(({ to }) => to).filter(isPending);
  const obligations = reachedFrom(starts, onwards);
  return worstOf(
    obligations.map((at) => {
      if (graph[at]!.isOutside) return "undecided";
      if (hasFairCycle(graph, at, true)) return "violated";
      return hasFairCycle(graph, at, false) ? "undecided" : "holds";
    }),
  );
};

const worstOf = (verdicts: readonly Verdict[]): Verdict =>
  (["violated", "undecided"] as const).find((one) => verdicts.includes(one)) ?? "holds";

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
  const obligationsAt = (at: number): readonly string[] => {
    const { edges, limited } = graph[at]!;
    const steps = edges.flatMap(({ isRequired, fairnessClasses }) =>
      isRequired ? fairnessClasses : [],
    );
    return withLimited ? [...steps, ...limited] : steps;
  };
  const obligations = [...new Set(obligationsAt(home))];
  if (obligations.length === 0) return true;
  // Search for a fair cycle. Each search node pairs a state with the weakly fair actions that have
  // been continuously enabled since the start, but not taken.
  const situations = new Map([[`${home} ${obligations.join()}`, { at: home, obligations }]]);
  for (const { at, obligations: before } of situations.values())
    for (const { to, fairnessClasses } of graph[at]!.edges) {
      if (graph[to]!.isGoal || graph[to]!.isOutside) continue;
      const there = obligationsAt(to);
      const left = before.filter((name) => there.includes(name) && !fairnessClasses.includes(name));
      if (to === home && left.length === 0) return true;
      situations.set(`${to} ${left.join()}`, { at: to, obligations: left });
    }
  return false;
};
