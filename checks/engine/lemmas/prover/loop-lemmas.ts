/**
 * Loop formulas, as in answer set programming. Atoms that only justify each other form an unfounded
 * set, and the first of them to become true needs a cause outside it.
 */
import { cached } from "../../../base/collections.ts";
import { type AtomId, type AtomSource, TRUE_ATOM } from "../local-system.ts";
import { missingInputs } from "./gate-lemmas.ts";
import type { NodeShare } from "./node-share.ts";
import type { LocalLemma } from "./sat/literals.ts";

/**
 * Why an atom is unfounded: on a path that also emits `given`, its node must first receive one of
 * the causes, and each cause is false or unfounded itself.
 */
interface Obstacle {
  readonly given: readonly AtomId[];
  readonly findCauses: () => readonly AtomId[];
  /**
   * Returns false atoms, of which the node must receive at least one to emit `given` after the
   * unfounded atom. Such a path may avoid the causes, so these atoms become conclusions too.
   */
  readonly findEscapes?: () => readonly AtomId[];
}

/**
 * Returns the obstacle to `whole.atoms[a]`, or null if that atom is founded. `early` is the same
 * node's share if it receives only the atoms that are known to be founded.
 */
const obstacleTo = (a: number, whole: NodeShare, early: NodeShare): Obstacle | null => {
  const atom = whole.atoms[a]!;
  if (!early.emitsWith(a, a)) return { given: [], findCauses: () => early.findCut([atom]) };
  // If no enabled path emits `other` after `atom`, a founded path must emit `other` first.
  const other = whole.atoms.find((_, b) => !whole.emitsWith(b, a) && !early.emitsWith(a, b));
  if (other === undefined) return null;
  return {
    given: [other],
    findCauses: () => early.findCut([atom, other], true),
    findEscapes: () => whole.findCut([other, atom], true),
  };
};

/** Returns the atoms of a solution that no chain of causes derives from the initial states. */
const findUnfounded = (
  sources: readonly AtomSource[],
  solution: readonly AtomId[],
  shares: readonly NodeShare[],
): Map<AtomId, Obstacle> => {
  const isFounded = new Uint8Array(sources.length);
  isFounded[TRUE_ATOM] = 1;
  const gates = solution.filter((atom) => sources[atom]!.kind === "gate");
  const unfounded = new Map<AtomId, Obstacle>();
  let hasGrown = true;
  const record = (atom: AtomId, obstacle: Obstacle | null) => {
    if (obstacle !== null) unfounded.set(atom, obstacle);
    else [isFounded[atom], hasGrown] = [1, true];
  };
  while (hasGrown) {
    hasGrown = false;
    unfounded.clear();
    for (const gate of gates) {
      if (isFounded[gate] === 1) continue;
      const missing = missingInputs(sources[gate]!, isFounded);
      record(gate, missing && { given: [], findCauses: () => missing });
    }
    for (const whole of shares) {
      if (whole.atoms.every((atom) => isFounded[atom] === 1)) continue;
      const early = whole.receiving(isFounded);
      whole.atoms.forEach((atom, at) => {
        if (isFounded[atom] === 0) record(atom, obstacleTo(at, whole, early));
      });
    }
  }
  return unfounded;
};

/** Returns a lemma for each member of one loop; none if the whole solution is founded. */
export const findLoopLemmas = (
  sources: readonly AtomSource[],
  solution: readonly AtomId[],
  shares: readonly NodeShare[],
): LocalLemma[] => {
  const unfounded = findUnfounded(sources, solution, shares);
  if (unfounded.size === 0) return [];
  const causesOf = cached((atom: AtomId) => unfounded.get(atom)!.findCauses());
  const closureOf = (start: AtomId) => {
    const closure = new Set([start]);
    for (const atom of closure)
      for (const cause of causesOf(atom)) if (unfounded.has(cause)) closure.add(cause);
    return [...closure];
  };
  // The smallest closure is a strongly connected component that depends on no other.
  const loop = closureOf([...unfounded.keys()].at(-1)!)
    .map(closureOf)
    .reduce((best, next) => (next.length < best.length ? next : best));

  const causes = [...new Set(loop.flatMap(causesOf))];
  const escapes = loop.flatMap((atom) => unfounded.get(atom)!.findEscapes?.() ?? []);
  const outside = causes.filter((atom) => !unfounded.has(atom) && !escapes.includes(atom));
  // A false cause that itself needs one of the causes joins the loop. Otherwise the solver would
  // close the same loop again through each variant of a message.
  const dependents = new Set(
    shares
      .filter(({ atoms }) => atoms.some((atom) => loop.includes(atom)))
      .flatMap((share) => share.findDependents([...causes, ...escapes])),
  );
  const members = [...loop, ...outside.filter((atom) => dependents.has(atom))].map((atom) => ({
    atom,
    given: unfounded.get(atom)?.given ?? [],
  }));
  const given = members.flatMap((member) => member.given);
  const conclusions = [...escapes, ...outside.filter((atom) => !dependents.has(atom))];
  const reason = { kind: "loop", members } as const;
  return loop.map((atom) => ({ premises: [atom, ...given], conclusions, reason }));
};
