/** The page of the gallery, against what the models and the checker say now. */
import { describe, expect, it } from "vitest";
import { htmlOf } from "../../checks/reports/page/html.ts";
import { locateRules } from "../../checks/base/host/locate.ts";
import { catalogue } from "../../models/index.ts";
import type { Property } from "../../models/language/protocol.ts";
import { GALLERY, galleryPage } from "../../scripts/gallery-page.ts";
import { explored } from "../support/explored.ts";
import { documentIn, pageIn } from "../pages/page-in.ts";

// The function is located, not called.
// oxlint-disable-next-line unbound-method
const holdsOf = ({ holds }: Property): object => holds;

describe("docs/gallery.html", () => {
  it("shows what the checker finds, and what is claimed", async () => {
    // Answers that another process has found name files that this one has not seen yet.
    locateRules(catalogue.flatMap(({ properties }) => Object.values(properties).map(holdsOf)));
    const page = await galleryPage(explored);
    const silent = page.bugs.filter(({ counterexample }) => counterexample.claim === null);
    expect(silent, "a property of the gallery has a comment that says what it claims").toEqual([]);
    expect(pageIn(GALLERY), "it is out of date: run `npm run docs`").toEqual(
      documentIn(htmlOf(page)),
    );
  });
});
