import { describe, expect, it } from "vitest";
import { editorTextOf, storedMutantsOf } from "../../../checks/cli/playground/margins.ts";
import { patched } from "../../../checks/reports/explore/patch.ts";
import { marginOf, SHOWPIECES } from "../../../tools/scripts/margins.ts";
import { checkEditedText } from "../../support/edited.ts";

describe.for([...SHOWPIECES.keys()])("the margin of %s", (name) => {
  const text = editorTextOf(name);
  const stored = storedMutantsOf(name, text);

  it("is what --mutate finds today", async () => {
    expect(stored, "run npm run docs -- margins").toEqual((await marginOf(name)).mutants);
  });

  it.for(stored.filter(({ isViolated, isBeyondEditor }) => isViolated && !isBeyondEditor))(
    "plays a violation for the mutant $id",
    async ({ patch }) => {
      const { ending, page } = await checkEditedText(name, patched(text, patch)!);
      expect(ending.status).toMatch(/^FAIL/);
      expect(page).not.toBeNull();
    },
  );
});
