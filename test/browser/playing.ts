/** What the tests of the playground share. */
import type { Page } from "playwright-core";

/** Waits until the worker has answered for the page's address. */
export const settled = async (page: Page): Promise<void> => {
  await page.waitForFunction(
    () =>
      document.querySelector<HTMLElement>(".player")?.dataset["hash"] === location.hash &&
      document.querySelector('[aria-busy="true"], .is-searching') === null,
    null,
    // The default polls in every frame, which keeps the renderer busy during a search.
    { polling: 50 },
  );
};

export const movesOf = (page: Page): readonly string[] =>
  new URLSearchParams(new URL(page.url()).hash.slice(1)).getAll("do");
