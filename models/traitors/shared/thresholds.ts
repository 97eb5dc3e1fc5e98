/** The vocabulary of protocols in which nodes send votes to all, and count them against thresholds. */
import { atLeast, NodeId, Schema as S } from "../../language/protocol.ts";

export const Bit = S.Literal(0, 1);
export type Bit = typeof Bit.Type;
export const BITS = Bit.literals;
export const BitVotes = S.ReadonlySet(S.Struct({ by: NodeId, value: Bit }));

/** The first bit that has at least `threshold` votes, or null. */
export const bitWith = (
  threshold: number,
  votes: ReadonlySet<{ readonly by: NodeId; readonly value: Bit | "?" }>,
): Bit | null => BITS.find((bit) => atLeast(threshold, votes, bit)) ?? null;

/** The part of a rule's context that a broadcast needs, and the thresholds with these names. */
export interface Voter<Threshold extends string = never> {
  readonly self: NodeId;
  readonly everyone: readonly NodeId[];
  readonly parameters: Readonly<Record<Threshold, number>>;
}

/** The receivers of a broadcast, of all roles. The sender adds its own vote directly. */
export const others = ({ self, everyone }: Voter): readonly NodeId[] =>
  everyone.filter((node) => node !== self);

/** The values observed at the loyal nodes of all roles. */
export const ofAllRoles = <Value>(seen: Readonly<Record<string, readonly Value[]>>): Value[] =>
  Object.values(seen).flat();

export const isUnanimous = (nodes: readonly { readonly input: Bit }[]): boolean =>
  new Set(nodes.map(({ input }) => input)).size <= 1;

/** What `bounds` expects of a protocol that needs n > kt. Agreement takes two correct nodes. */
export const holdsAbove = (k: number, nodes: number, faults: number) => {
  if (nodes < faults + 2) return "n/a";
  return nodes > k * faults ? "holds" : "violated";
};

/** For bugs: a rule in which one threshold is off by a constant. */
export const offBy =
  <Name extends string, State, Event, Context extends Voter<Name>, Result>(
    votes: number,
    name: Name,
    rule: (node: State, event: Event, context: Context) => Result,
  ) =>
  (node: State, event: Event, context: Context): Result => {
    const parameters = { ...context.parameters, [name]: context.parameters[name] + votes };
    return rule(node, event, { ...context, parameters });
  };
