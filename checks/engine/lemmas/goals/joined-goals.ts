/**
 * Joins the goals of each property into one. Without symmetries, the prover would otherwise refute
 * a goal for each pair of nodes, and repeat much of its work each time.
 */
import type { AtomId, AtomSource, LocalSystem } from "../local-system.ts";

/** Returns a system whose goals are gates. Its other atoms keep their numbers, and must not be renamed. */
export const withJoinedGoals = (system: LocalSystem): LocalSystem => {
  const atoms: AtomSource[] = [...system.atoms];
  const atLeast = (count: number, among: readonly AtomId[]): AtomId =>
    among.length === 1 ? among[0]! : atoms.push({ kind: "gate", count, among }) - 1;
  const goals = Array.from(
    Map.groupBy(system.goals, ({ property }) => property),
    ([property, same]) => ({
      property,
      atoms: [
        atLeast(
          1,
          same.map((goal) => atLeast(goal.atoms.length, goal.atoms)),
        ),
      ],
    }),
  );
  return { ...system, atoms, goals };
};
