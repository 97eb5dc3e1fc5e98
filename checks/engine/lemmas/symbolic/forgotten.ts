/** Tells from a schema which of its parts symbolic graphs forget. */
import type { Instance } from "../../../model/instance.ts";
import { holdsMixedCertificate } from "../../../model/schema/counted-certificates.ts";
import { holdsNode } from "../../../model/schema/map-leaves.ts";
import {
  containsSignatures,
  isSignedShape,
  partsOf,
  type Shape,
  type SignedShape,
} from "../../../model/schema/shape.ts";

export const isMixedShape = (shape: Shape): shape is SignedShape & { kind: "set" } =>
  shape.kind === "set" && isSignedShape(shape);

/** @param keepsIds whether a set of bare ids is kept. */
export const isVoteCollection = (shape: Shape, keepsIds: boolean): boolean => {
  if (shape.kind === "map") return !shape.record && holdsNode(shape.key);
  if (shape.kind !== "set" || isMixedShape(shape)) return false;
  return shape.item.kind === "node"
    ? !keepsIds
    : holdsNode(shape.item) || containsSignatures(shape.item);
};

export const hasForgottenPart = (shape: Shape, keepsIds = false): boolean =>
  isMixedShape(shape) ||
  isVoteCollection(shape, keepsIds) ||
  (!isSignedShape(shape) &&
    shape.kind !== "set" &&
    partsOf(shape).some((part) => hasForgottenPart(part, keepsIds)));

/** Whether some node stores votes, or receives mixed certificates, which symbolic graphs do not list. */
export const storesVotes = ({ nodes }: Instance): boolean =>
  nodes.some(
    ({ shape, receives }) =>
      hasForgottenPart(shape) || receives.some((type) => holdsMixedCertificate(type.shape)),
  );
