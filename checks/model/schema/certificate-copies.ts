/**
 * Finds the ordinary sets into which a rule could copy the members of a `mixedCertificate`: those
 * whose members have the same fields. Equal votes have merged in such a copy too, but its encoding
 * does not show where the members came from. So every such set is decoded as merged votes, and a
 * count over it is refused.
 */
import { bareShapes } from "./members.ts";
import { type Shape, shapesIn, structFields } from "./shape.ts";

const fieldNamesOf = (shape: Shape): string =>
  JSON.stringify(
    structFields(shape)
      .map(({ name }) => name)
      .toSorted(),
  );

/** The most signers of any of the certificates that could be copied into a set; else 0. */
export const signersCopiedInto = (shape: Shape, certificates: readonly Shape[]): number => {
  if (certificates.length === 0 || shape.kind !== "set" || shape.signed !== undefined) return 0;

  const names = new Set(
    bareShapes(shape.item)
      .filter((item) => item.kind === "struct" && item.signed === undefined)
      .map(fieldNamesOf),
  );
  const signers = certificates.map((certificate) =>
    certificate.kind === "set" && names.has(fieldNamesOf(certificate.item))
      ? certificate.needed!
      : 0,
  );
  return Math.max(...signers);
};

export const mixedCertificatesIn = (shapes: readonly Shape[]): readonly Shape[] =>
  [...new Set(shapes)]
    .flatMap(shapesIn)
    .filter((shape) => shape.kind === "set" && shape.needed !== undefined);
