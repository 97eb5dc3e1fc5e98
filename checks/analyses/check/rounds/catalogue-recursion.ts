/** Recognises the rules for which the argument of composition is written. */
import { hasPartsOf } from "../../../../models/language/declared-parts.ts";
import type { Instance } from "../../../model/instance.ts";

/**
 * Whether an instance runs the catalogue's Oral Messages, whatever its properties and scenarios.
 * These rules follow their recursion in every order of an inbox, since a lieutenant keeps only the
 * first report that a path's last general sends in that path's round. A copy of the source is not
 * recognised, since nothing shows that it is unchanged.
 */
export const isCatalogueRecursion = async ({ model, bug }: Instance): Promise<boolean> => {
  if (model.recursion === undefined || bug !== null) return false;
  const { default: catalogue } = await import("../../../../models/traitors/oral-messages.ts");
  return hasPartsOf(catalogue, model);
};
