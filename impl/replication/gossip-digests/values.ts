/** The messages of digest gossip. */
import { Natural, Schema as S, variant } from "../../codec.ts";

/** Each site numbers its versions from 1 in each generation, which counts its starts. */
const Stamp = S.Struct({ generation: Natural, version: Natural });

/** A version vector: the highest known version of each site, indexed by site number. */
const Digest = S.Array(Stamp);
export type Digest = typeof Digest.Type;

/** A write to one key of a site's state. */
export const Change = S.Struct({
  site: Natural,
  key: S.String.pipe(S.maxLength(256)),
  value: S.String.pipe(S.maxLength(1024)),
  ...Stamp.fields,
});
export type Change = typeof Change.Type;

/** The changes that a digest lacks, and the generation of the site that sent that digest. */
const missing = { changes: S.Array(Change), generation: Natural };

export const Content = S.Union(
  variant("ask", { digest: Digest }),
  variant("answer", { digest: Digest, ...missing }),
  variant("news", missing),
);
export type Content = typeof Content.Type;
