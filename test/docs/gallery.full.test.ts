/** Tests that the gallery page is up to date with the models and the checker. */
import { describe, expect, it } from "vitest";
import { htmlOf } from "../../checks/reports/page/html.ts";
import { locateRules } from "../../checks/base/host/locate.ts";
import { catalogue } from "../../models/index.ts";
import type { Property } from "../../models/language/protocol.ts";
import { GALLERY, galleryPage } from "../../scripts/gallery-page.ts";
import { cachedCheck } from "../support/cached-check.ts";
import { documentIn, pageIn } from "../pages/page-in.ts";

// Only the function's source location is needed; it is never called.
// oxlint-disable-next-line unbound-method
const holdsOf = ({ holds }: Property): object => holds;

describe("docs/gallery.html", () => {
  it("shows the checker's counterexamples, and describes each property", async () => {
    // The reports may come from another process's cache, so look up the properties' source
    // locations in this process too.
    locateRules(catalogue.flatMap(({ properties }) => Object.values(properties).map(holdsOf)));
    const page = await galleryPage(cachedCheck);
    const silent = page.bugs.filter(({ counterexample }) => counterexample.propertyDoc === null);
    expect(silent, "every gallery property needs a comment that describes it").toEqual([]);
    expect(pageIn(GALLERY), "it is out of date: run `npm run docs`").toEqual(
      documentIn(htmlOf(page)),
    );
  });
});
