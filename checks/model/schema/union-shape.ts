/** Normalizes unions: flattens them, merges literals, and rejects ambiguous members. */
import { UsageError } from "../../base/errors.ts";
import { bareShapes } from "./members.ts";
import type { Shape } from "./shape.ts";

/**
 * Builds the schema of a union. Literals come first, so that a literal is never mistaken for a node
 * id or another string.
 * @throws UsageError if members cannot be distinguished.
 */
export const unionOf = (members: readonly Shape[], path: string): Shape => {
  const flat = members.flatMap((member) => (member.kind === "union" ? member.members : [member]));
  const values = flat.flatMap((member) => (member.kind === "literal" ? member.values : []));
  const others = flat.filter(({ kind }) => kind !== "literal");
  const literals: readonly Shape[] =
    values.length === 0 ? [] : [{ kind: "literal", values: [...new Set(values)] }];
  const all = [...literals, ...others];
  const [only] = all;
  if (all.length === 1 && only !== undefined) return only;
  refuseAmbiguity(all, path);
  return { kind: "union", members: all };
};

const refuseAmbiguity = (members: readonly Shape[], path: string): void => {
  const kinds = members
    .flatMap(bareShapes)
    .map((one) => (one.kind === "map" && one.record ? "record" : one.kind));
  const where = path === "" ? "" : ` (field ${path})`;
  if (kinds.includes("node") && kinds.includes("string"))
    throw new UsageError(
      `a state cannot contain a union of node and string: it is ambiguous${where}`,
    );
  const lists = kinds.filter((kind) => ["tuple", "list", "set", "map"].includes(kind));
  if (lists.length > 1 && lists.some((kind) => kind === "set" || kind === "map"))
    throw new UsageError(
      `a state cannot contain a union of ${lists.join(" and ")}: it is ambiguous in JSON${where}`,
    );
};
