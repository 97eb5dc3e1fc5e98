/** Schema of the output of `init --json`. */
import { Schema as S } from "@effect/schema";

export const InitDocument = S.Struct({
  version: S.Literal(1),
  files: S.Array(S.String).annotations({
    description: "The files that were written: the model or world first, and the test last.",
  }),
  scripts: S.Record({ key: S.String, value: S.String }).annotations({
    description: "Scripts added to package.json; empty if a script of that name already exists.",
  }),
});
