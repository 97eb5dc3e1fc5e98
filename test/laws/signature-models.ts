/**
 * Generates small models with signed votes, each in two forms: with flaws of verification as a bug,
 * and with the same weakness written into the schemas of its messages.
 */
import * as language from "../../models/language/protocol.ts";
import {
  add,
  always,
  become,
  certificate,
  empty,
  int,
  type Model,
  passesFor,
  Schema as S,
  signed,
} from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import type { Any } from "./table-models.ts";

export const FLAWS = ["view", "kind", "repeats"] as const;

interface SignatureSpec {
  readonly flaws: readonly (typeof FLAWS)[number][];
  /** How the learner is shown the votes: one by one, or as a certificate. */
  readonly shown: "singly" | "named" | "threshold";
  /** What each voter signs: its kind, view and value. */
  readonly votes: readonly (readonly [Kind, number, number])[];
  /** The kind, view and value that the learner must never accept. */
  readonly forbidden: readonly [Kind, number, number];
  readonly needed: number;
  readonly scenario: object | "rounds";
}
type Kind = "Prepare" | "Commit";

export const randomSignatures = (prng: Prng): SignatureSpec => {
  const shown = prng.pick(["singly", "named", "threshold"] as const);
  const flaws = prng.some(FLAWS, 0.4).filter((flaw) => flaw !== "repeats" || shown !== "singly");
  const vote = () =>
    [prng.pick(["Prepare", "Commit"] as const), prng.below(2), prng.pick([0, 0, 0, 1])] as const;
  const reductions = [{}, { reduce: true }, ...(shown === "singly" ? [{ countsVotes: true }] : [])];
  const first = vote();
  const isAlike = prng.chance(0.4);
  return {
    flaws,
    shown,
    votes: [first, isAlike ? first : vote()],
    forbidden: vote(),
    needed: prng.pick([2, 3]),
    scenario: prng.chance(0.3)
      ? "rounds"
      : { ...prng.pick(reductions), ...(isAlike && { symmetric: true }) },
  };
};

/**
 * Voters send signed votes to a relay, which is a traitor, and which alone talks to the learner.
 * @param asBug whether the flaws are the bug `weak`. Otherwise the view is an unsigned field, both
 * kinds have one schema, or certificates are plain records.
 */
export const signatureModelOf = (spec: SignatureSpec, asBug: boolean): Model => {
  const { shown, votes, forbidden, needed, scenario } = spec;
  const isWritten = (flaw: (typeof FLAWS)[number]): boolean => !asBug && spec.flaws.includes(flaw);
  const [view, value] = [int(0, 1), int(0, 1)];
  const [inside, beside] = isWritten("view") ? [{ value }, { view }] : [{ view, value }, {}];
  const Prepare = signed(inside as Any);
  const schemas = { Prepare, Commit: isWritten("kind") ? Prepare : signed(inside as Any) };
  const shownOf = (vote: Any): Any => {
    if (shown === "singly") return vote;
    const proof = shown === "named" ? certificate(vote) : certificate(vote, needed);
    return isWritten("repeats") ? S.Struct(proof.fields) : proof;
  };
  const messages = (of: (vote: Any) => Any) => ({
    Prepare: { vote: of(schemas.Prepare), ...beside },
    Commit: { vote: of(schemas.Commit), ...beside },
  });
  const [kind] = forbidden;
  const { model, observe, to }: Any = language.vocabulary({
    parameters: S.Struct({ traitors: int(1, 1) }),
    ...(scenario === "rounds" && { synchronous: true }),
    roles: {
      voter: { state: S.Struct({}) },
      relay: { state: S.Struct({}), receives: messages((vote) => vote) },
      learner: {
        state: S.Struct({ votes: S.ReadonlySet(schemas[kind]), accepted: S.Boolean }),
        receives: { [kind]: messages(shownOf)[kind] },
      },
    },
  } as Any);
  const cast = ({ self, nodes }: Any) => {
    const [tag, view, value] = votes[nodes.voter.indexOf(self)]!;
    const payload = isWritten("view")
      ? { view, vote: { value, by: self } }
      : { vote: { view, value, by: self } };
    return [become({}, to(nodes.relay, tag, payload))];
  };
  const count = (node: Any, message: Any) => {
    const { vote, view = vote.view } = message;
    if (scenario === "rounds" && message.round > 2) return null;
    if (node.accepted || view !== forbidden[1] || vote.value !== forbidden[2]) return null;
    const all = shown === "singly" ? add(node.votes, vote) : node.votes;
    const signers = { singly: all.size, named: vote.by?.size, threshold: needed }[shown];
    return become(signers >= needed ? { votes: empty, accepted: true } : { ...node, votes: all });
  };
  const waits = scenario === "rounds" && {
    Round: (node: Any, { round }: Any) => (round < 1 ? become(node) : null),
  };
  const flawsOf = (own: S.Schema<{ readonly view: number }>, other: Any) => ({
    view: passesFor(own, own, "view"),
    kind: passesFor(other, own),
    repeats: passesFor(own, shownOf(own)),
  });
  const flaws = flawsOf(schemas[kind] as Any, schemas[kind === "Commit" ? "Prepare" : "Commit"]);
  return model({
    name: "signatures",
    source: "generated",
    population: () => ({ voter: votes.length, relay: 1, learner: 1 }),
    traitors: { relay: "traitors" },
    ...(asBug && shown === "singly" && { votes: { learner: { [kind]: "votes" } } }),
    initial: {
      voter: cast,
      relay: () => [become({})],
      learner: () => [become({ votes: empty, accepted: false })],
    },
    rules: {
      voter: { ...waits },
      relay: { Prepare: () => null, Commit: () => null, ...waits },
      learner: { [kind]: count, ...waits },
    },
    properties: {
      never: always(
        observe({ learner: ({ accepted }: Any) => accepted }),
        ({ learner }: Any) => !learner[0],
      ),
    },
    scenarios: {
      one: { parameters: { traitors: 1 }, ...(asBug && scenario !== "rounds" && scenario) },
    },
    bugs: asBug
      ? { weak: { breaks: "never", in: "one", signatures: spec.flaws.map((flaw) => flaws[flaw]) } }
      : {},
  });
};
