/**
 * Infers, for each location of the automaton, an invariant about the votes that its nodes hold,
 * such as "a node that is still waiting has fewer than 2t + 1 Echoes". Without it, the solver could
 * leave a node waiting although it has enough votes to move on, and no liveness proof would
 * succeed.
 *
 * The method is Houdini (Flanagan, Leino 2001): guess many candidates, and remove those that some
 * step may break until the remaining candidates are inductive.
 */
import { distinctBy } from "../../../base/collections.ts";
import {
  type Atom,
  type Automaton,
  type RuleBranch,
  type Channel,
  type Location,
  type Trigger,
  atomText,
  channelOf,
} from "../automaton.ts";
import { implies } from "../extraction/paths.ts";

/**
 * An invariant of one location: a node there fails at least one of these threshold tests, such as
 * "at least 2t + 1 Echoes". A node is exempt if it has received none of the votes that these tests
 * count.
 */
type Unmet = readonly Atom[];

export interface LocalInvariant {
  readonly unmet: readonly Unmet[];
  /**
   * The channels on which a node may have received a message without keeping it as a vote, so that
   * its stored votes do not tell how many messages it has received.
   */
  readonly discarded: ReadonlySet<Channel>;
}

interface Edge extends RuleBranch {
  readonly from: Location;
  readonly trigger: Trigger;
}

/**
 * Infers, for each state (location) of the threshold automaton, facts about the votes that a node
 * there holds, such as "a waiting node has fewer than 2t + 1 Echoes". The result is indexed by
 * location.
 */
export const invariantsOf = (automaton: Automaton): readonly LocalInvariant[] => {
  const edges = automaton.locations.flatMap((from) =>
    from.reactions.flatMap(({ trigger, branches }) =>
      branches.map((branch) => ({ ...branch, from, trigger })),
    ),
  );
  const unmet = unmetIn(automaton, edges);
  const discarded = discardedIn(automaton, edges);
  return automaton.locations.map(({ index }) => ({
    unmet: unmet[index]!,
    discarded: discarded[index]!,
  }));
};

/**
 * Applies `update` to all edges, again and again, until no call reports a change. To terminate,
 * `update` must be monotone: it only adds facts, or only removes them.
 */
const iterateToFixpoint = (edges: readonly Edge[], update: (edge: Edge) => boolean): void => {
  for (let hasChanged = true; hasChanged;) hasChanged = edges.filter(update).length > 0;
};

/**
 * Returns the threshold tests that gave `answer` in a step, restated for the vote counts after the
 * step. For example, if the step tested `votes + 1 >= q` and then stored the new vote, the test
 * becomes `votes >= q`.
 */
export const atomsAfter = ({ tests, stores, trigger }: Edge, answer: boolean): readonly Atom[] =>
  tests.flatMap(({ atom, isMet }) => {
    const isCounted = stores && atom.votes.includes(channelOf(trigger)!.message);
    return isMet === answer ? [{ ...atom, offset: atom.offset - Number(isCounted) }] : [];
  });

/**
 * Infers upper bounds on a node's votes in each state of the threshold automaton, such as "a
 * waiting node has fewer than 2t + 1 Echoes". As in the Houdini algorithm, it guesses many bounds,
 * and drops those that some step may break.
 */
const unmetIn = (
  { locations, channels }: Automaton,
  edges: readonly Edge[],
): readonly (readonly Unmet[])[] => {
  const steps = edges.filter(({ to }) => to !== null);
  const candidates = locations.map(({ role, cleared }) => {
    const all = steps
      .filter(({ from }) => from.role === role)
      .flatMap((step) => [
        ...atomsAfter(step, false).map((atom) => [atom]),
        atomsAfter(step, true),
      ]);
    const hasNone = channels.flatMap(({ message }) =>
      message.receiver === role && message.field !== null
        ? [[{ votes: [message], offset: -1, threshold: null }]]
        : [],
    );
    return distinctBy<Unmet>([...all, ...hasNone], textOf).filter((atoms) => {
      const votes = atoms.flatMap((atom) => atom.votes);
      return votes.length > 0 && votes.every(({ field }) => !cleared.includes(field!));
    });
  });

  const unmet = candidates.map(
    (invariants) => new Map(invariants.map((atoms) => [textOf(atoms), atoms])),
  );
  iterateToFixpoint(steps, (step) => {
    const failed = atomsAfter(step, false);
    const target = unmet[step.to!.index]!;
    const stored = step.stores ? channelOf(step.trigger)!.message : null;
    const isEstablished = (atoms: Unmet): boolean =>
      atoms.some((atom) => failed.some((other) => implies(atom, other)));
    const isPreserved = (text: string, atoms: Unmet): boolean =>
      unmet[step.from.index]!.has(text) && atoms.every(({ votes }) => !votes.includes(stored!));

    const broken = [...target].filter(
      ([text, atoms]) => !isEstablished(atoms) && !isPreserved(text, atoms),
    );
    for (const [text] of broken) target.delete(text);
    return broken.length > 0;
  });

  return unmet.map((invariants) => {
    const all = [...invariants.values()];
    return all.filter((atoms) => !all.some((other) => other !== atoms && subsumes(other, atoms)));
  });
};

const subsumes = ([single, ...more]: Unmet, other: Unmet): boolean =>
  more.length === 0 && other.some((atom) => implies(atom, single!));

const textOf = (atoms: Unmet): string => atoms.map((atom) => atomText(atom)).join();

const discardedIn = ({ family, locations, channels }: Automaton, edges: readonly Edge[]) => {
  const discarded = locations.map(
    ({ role, cleared }) =>
      new Set(
        channels.filter(
          ({ message }) => message.receiver === role && cleared.includes(message.field!),
        ),
      ),
  );

  iterateToFixpoint(edges, ({ from, to, trigger, stores }) => {
    const target = discarded[(to ?? from).index]!;
    const { size } = target;
    for (const channel of discarded[from.index]!) target.add(channel);
    if (trigger.kind !== "message" || stores) return target.size > size;

    // A synchronous round consumes a message even if the rule returns null for it.
    const isTaken = family.instance.inRounds ? from.round === trigger.channel.round : to !== null;
    if (isTaken) target.add(trigger.channel);
    return target.size > size;
  });
  return discarded;
};
