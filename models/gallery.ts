/**
 * The gallery: well-known bugs that built-in models reproduce, with their published reports. Small
 * models written only for the gallery are in the folder `gallery`.
 */
import type { FamousBug } from "./gallery/shared/famous-bug.ts";
import { ofProducts } from "./gallery/shared/products.ts";
import { ofProtocols } from "./gallery/shared/protocols.ts";

export type { FamousBug };

/** All bugs of the gallery, sorted by year. */
export const gallery: readonly (FamousBug & { readonly origin: "protocol" | "product" })[] = [
  ...ofProtocols.map((bug) => ({ ...bug, origin: "protocol" as const })),
  ...ofProducts.map((bug) => ({ ...bug, origin: "product" as const })),
].toSorted((one, other) => one.year - other.year);
