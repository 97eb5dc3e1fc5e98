/**
 * Applies `countsInCertificates` to a model's schemas, and to the traces that it replays. A read of a
 * certificate is refused only when it happens, in `merged-counts.ts`.
 */
import { COPY_FIELD } from "../../../models/language/counted-votes.ts";
import {
  type CertificateCounts,
  UNDECLARED_COUNTS,
} from "../../../models/language/merged-votes.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { modelWarning } from "../../results/warnings.ts";
import { findCertificateCopies } from "../schema/certificate-copies.ts";
import {
  certificateCountsOf,
  holdsMixedCertificate,
  withCertificateCounts,
} from "../schema/counted-certificates.ts";
import type { Shape } from "../schema/shape.ts";
import { warn } from "../warnings.ts";
import type { Signatures } from "./signatures.ts";

/**
 * Returns how the model's rules build certificates, and warns of each ordinary set that may hold a
 * copy of one.
 * @param shapes the schemas of all states, messages and the history variable.
 * @throws UsageError for such a set if the model lacks the field, since reads of a copy go unnoticed.
 */
export const reviewCertificates = (
  model: Model,
  parameters: object,
  shapes: readonly Shape[],
): CertificateCounts => {
  const counts = certificateCountsOf(model);
  if (counts === "undeclared" && ![...new Set(shapes)].some(holdsMixedCertificate)) return "merged";

  for (const fields of findCertificateCopies(shapes)) {
    if (counts === "undeclared")
      throw new UsageError(
        `a set of ${fields} may hold a copy of a certificate; ${UNDECLARED_COUNTS}`,
      );
    warn(parameters, null, modelWarning("certificate-copy", fields));
  }
  return counts;
};

/** Adapts the schema of the history variable, whose certificates never keep their counts. */
export const withHistoryCounts = (model: Model, shape: Shape, nodes: number): Shape =>
  model.countsInCertificates === undefined
    ? withCertificateCounts(shape, "undeclared", nodes)
    : shape;

/**
 * Refuses a trace whose certificates keep their counts, if the model lacks the field. No rule would
 * send those certificates, so the run would seem impossible, as if its violation had been fixed.
 */
export const refuseUndeclaredCounts = (
  model: Model,
  signatures: Signatures,
  trace: object,
): void => {
  if (model.countsInCertificates !== undefined) return;
  const hasMixed = signatures.certificates.some(({ isMixed }) => isMixed);
  if (hasMixed && JSON.stringify(trace).includes(`"${COPY_FIELD}":`))
    throw new UsageError(
      "the certificates of this trace have a member for each signer; give the model countsInCertificates: true",
    );
};
