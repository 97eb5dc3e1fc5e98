/**
 * Reads the signature verification flaws that an injected bug declares with `passesFor`. A flaw
 * makes a signature on one value count as a signature on another value. For example, if a vote's
 * signature does not cover its view number, a traitor can replay the vote in any view.
 */
import type { SignatureFlaw } from "../../../models/language/protocol.ts";
import { type Assumption, assume } from "../../results/assumptions.ts";
import { payloadsOf } from "../schema/domain.ts";
import { accepts } from "../schema/explain.ts";
import { shapeOf } from "../schema/read.ts";
import {
  type Field,
  isSignedShape,
  isCertificate,
  isSameSigned,
  type Shape,
  type SignedShape,
  signedShapesIn,
  type StructShape,
} from "../schema/shape.ts";
import { nameCheckerIn, refuserIn } from "../validation/assertions.ts";

/**
 * A verification bug: a signature under the schema `from` is also accepted under the schema `to`.
 */
export interface Flaw {
  readonly from: SignedShape;
  readonly to: SignedShape;
  /**
   * Given a value that was really signed (schema `from`), lists the values (schema `to`) for which
   * a traitor can reuse the signature, such as the same vote in every other view.
   *
   * Null if `to` is a certificate. The bug is then that signers are not checked to be distinct, so
   * any node can forge a certificate by repeating its own signature.
   */
  readonly relabel: ((contents: object) => readonly object[]) | null;
  /** Describes the flaw for reports, as in "a signature in Prepare passes for one in Commit". */
  readonly text: string;
  /** If the flaw is only modelled approximately, the assumption that a passing verdict states. */
  readonly assumes?: Assumption;
}

interface Sources {
  readonly parameters: object;
  readonly ids: readonly string[];
  readonly messages: readonly { readonly tag: string; readonly shape: Shape }[];
}

/**
 * Validates the signature flaws that a bug declares, and resolves their schemas.
 * @param place the bug's name, for error messages.
 * @throws UsageError for a flaw that does not fit the model's messages, or has no effect.
 */
export const flawsOf = (
  place: string,
  declared: readonly SignatureFlaw[],
  sources: Sources,
): readonly Flaw[] =>
  declared.map((flaw, at) => flawOf(`${place}: signatures[${at}]`, flaw, sources));

const flawOf = (place: string, flaw: SignatureFlaw, sources: Sources): Flaw => {
  const refuse = refuserIn(place);
  const { uncovered } = flaw;
  const from = shapeOf(flaw.from, sources.parameters);
  const to = shapeOf(flaw.to, sources.parameters);
  if (!isSignedShape(from) || isCertificate(from))
    return refuse("the first schema must be made by signed(...); its certificates share the flaw");
  if (!isSignedShape(to)) return refuse("the second schema is neither signed nor a certificate");

  const source = tagsWith(from, sources);
  const target = tagsWith(to, sources);
  if (source === "" || target === "")
    return refuse(`no message contains the ${source === "" ? "first" : "second"} schema`);

  if (isCertificate(to)) {
    if (from.signed !== to.signed)
      refuse("the certificate is of another schema; name its votes, and it shares their flaw");
    if (uncovered.length > 0) refuse("a certificate takes no fields: name them for its votes");
    const text = `one signature passes for a whole certificate in ${target}`;
    // In a real system, traitor A exploits this bug with a certificate whose signers are [A, A, A].
    // A model stores signers in a set, which cannot repeat A, so the traitor may forge {A, B, C}
    // instead. That is equivalent only if rules count the signers and ignore who they are.
    const assumes = assume("counted-signers", target);
    return { from, to, relabel: null, text, ...(to.needed === undefined && { assumes }) };
  }

  const isSame = from.signed === to.signed;
  if (isSame && uncovered.length === 0) refuse("name the fields that the signature leaves out");
  const names = contentsOf(to).map(({ name }) => name);
  for (const name of uncovered) nameCheckerIn(place)("field", name, names);
  for (const field of contentsOf(to).filter(({ name }) => !uncovered.includes(name))) {
    const mismatch = mismatchOf(from, field);
    if (mismatch !== null) refuse(`${mismatch}; name it, if any value of it passes`);
  }

  const free = uncovered.length === 0 ? "" : ` with any ${uncovered.join(" and any ")}`;
  const text = `a signature in ${source} passes for one${isSame ? "" : ` in ${target}`}${free}`;
  return { from, to, relabel: relabelling(place, contentsOf(to), uncovered, sources.ids), text };
};

const contentsOf = (signed: SignedShape): readonly Field[] =>
  (signed as StructShape).fields.filter(({ name }) => name !== "by");

/**
 * A signature can be reused for another message type only if both types can agree on each signed
 * field. This checks one field of the other type against `from`, the schema that was signed.
 * Returns null if they can agree. Otherwise returns the reason: `from` lacks the field, or allows
 * only other values, such as "prepare" instead of "commit".
 */
const mismatchOf = (from: SignedShape, { name, shape }: Field): string | null => {
  const sourceField = contentsOf(from).find((field) => field.name === name);
  if (sourceField === undefined) return `the first schema has no field ${name}`;
  if (sourceField.optional || sourceField.shape.kind !== "literal") return null;
  const isShared = sourceField.shape.values.some((value) => accepts(shape, value));
  return isShared ? null : `the schemas share no value of ${name}`;
};

/**
 * Models a signature that fails to cover the fields in `uncovered`. Returns a function from a
 * signed value to all values that the same signature validates. For example, if `view` is
 * uncovered, a vote for x in view 1 gives a vote for x in every view.
 */
const relabelling = (
  place: string,
  fields: readonly Field[],
  uncovered: readonly string[],
  ids: readonly string[],
): Flaw["relabel"] => {
  const free = fields.filter(({ name }) => uncovered.includes(name));
  const covered = fields.filter((field) => !free.includes(field));
  const choices = payloadsOf(place, { kind: "struct", fields: free }, ids);

  return (contents) => {
    const kept = Object.fromEntries(
      Object.entries(contents).filter(([key]) => covered.some(({ name }) => name === key)),
    );
    const fits = accepts({ kind: "struct", fields: covered }, kept);
    return fits ? choices.map((chosen) => ({ ...kept, ...chosen })) : [];
  };
};

/**
 * Returns the names of the message types that contain a signed schema, joined by "/". For a vote
 * that no message contains directly, it names the messages with a certificate of such votes.
 */
const tagsWith = (signed: SignedShape, { messages }: Sources): string => {
  const tagsWhere = (matches: (shape: SignedShape) => boolean): string => {
    const containing = messages.filter(({ shape }) => signedShapesIn(shape).some(matches));
    return [...new Set(containing.map(({ tag }) => tag))].join("/");
  };

  const exact = tagsWhere((shape) => isSameSigned(shape, signed));
  if (exact !== "" || isCertificate(signed)) return exact;
  return tagsWhere((shape) => shape.signed === signed.signed);
};
