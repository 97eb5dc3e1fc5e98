/**
 * Judges promises by trying everything: from each state all ways back to it, with all that has been
 * settled on each. It knows nothing of components, and takes no short cut.
 */
export interface Vertex {
  readonly isKept: boolean;
  readonly isDue: boolean;
  /** Whether it is outside of the bounds, so that nobody knows what follows. */
  readonly isOutside: boolean;
  readonly edges: readonly Edge[];
  /** What a limit of the scenario alone keeps from being settled here. */
  readonly limited: readonly string[];
  /** Whether a limit disables any step here, also one whose messages a run may lose. */
  readonly isCutShort: boolean;
}

interface Edge {
  readonly to: number;
  readonly isFault: boolean;
  /** Whether fairness demands it. */
  readonly isRequired: boolean;
  /** The fairness classes of which it is a step, whether or not it is required. */
  readonly settles: readonly string[];
}

export type Verdict = "holds" | "violated" | "undecided";

/** All vertices can be reached. */
export const isAlwaysPossible = (graph: readonly Vertex[]): Verdict => {
  const answers = graph.map((vertex, from): Verdict => {
    if (vertex.isOutside) return "holds";
    const reached = reachedFrom([from], (at) =>
      graph[at]!.edges.flatMap(({ to, isFault }) => (isFault ? [] : [to])),
    ).map((at) => graph[at]!);
    if (reached.some(({ isKept, isOutside }) => isKept && !isOutside)) return "holds";
    const isOpen = reached.some(({ isOutside, isCutShort }) => isOutside || isCutShort);
    return isOpen ? "undecided" : "violated";
  });
  return worstOf(answers);
};

/** Whether each fair run keeps a promise after it fell due. */
export const isKeptInTheEnd = (graph: readonly Vertex[]): Verdict => {
  const isPending = (at: number): boolean => !graph[at]!.isKept;
  const starts = [...graph.keys()].filter((at) => graph[at]!.isDue && isPending(at));
  const onwards = (at: number): readonly number[] =>
    graph[at]!.edges.map(({ to }) => to).filter(isPending);
  const owed = reachedFrom(starts, onwards);
  return worstOf(
    owed.map((at) => {
      if (graph[at]!.isOutside) return "undecided";
      if (canStay(graph, at, true)) return "violated";
      return canStay(graph, at, false) ? "undecided" : "holds";
    }),
  );
};

const worstOf = (answers: readonly Verdict[]): Verdict =>
  (["violated", "undecided"] as const).find((one) => answers.includes(one)) ?? "holds";

const reachedFrom = (
  starts: readonly number[],
  next: (at: number) => readonly number[],
): readonly number[] => {
  const reached = new Set(starts);
  for (const at of reached) for (const other of next(at)) reached.add(other);
  return [...reached];
};

/**
 * Whether a fair run can stay in a state for ever, or come back to it again and again, without
 * keeping the promise. @param withLimited whether it also owes what only a limit keeps from it.
 */
const canStay = (graph: readonly Vertex[], home: number, withLimited: boolean): boolean => {
  const owedAt = (at: number): readonly string[] => {
    const { edges, limited } = graph[at]!;
    const steps = edges.flatMap(({ isRequired, settles }) => (isRequired ? settles : []));
    return withLimited ? [...steps, ...limited] : steps;
  };
  const owed = [...new Set(owedAt(home))];
  if (owed.length === 0) return true;
  // Each situation is a state, and what of all that is owed at home is still to be settled.
  const situations = new Map([[`${home} ${owed.join()}`, { at: home, owed }]]);
  for (const { at, owed: before } of situations.values())
    for (const { to, settles } of graph[at]!.edges) {
      if (graph[to]!.isKept || graph[to]!.isOutside) continue;
      const there = owedAt(to);
      const left = before.filter((name) => there.includes(name) && !settles.includes(name));
      if (to === home && left.length === 0) return true;
      situations.set(`${to} ${left.join()}`, { at: to, owed: left });
    }
  return false;
};
