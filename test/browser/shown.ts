/** Reads the texts that the page of a trace shows at the current step. */
import type { Page } from "playwright-core";

export interface Shown {
  readonly count: string;
  /** Text of the ARIA live region, which screen readers announce. */
  readonly said: string;
  /** Lines of the panel that describes the current step. */
  readonly step: readonly string[];
  /** Text of the row that is marked as current; null before the first step. */
  readonly row: string | null;
  /** Tooltips of the highlighted message arrows. */
  readonly arrows: readonly string[];
  /** Each property with its current status, as `safe: holds`. */
  readonly words: readonly string[];
  readonly nodes: readonly string[];
  /** Names of the nodes that the page highlights as changed by the current step. */
  readonly changed: readonly string[];
  readonly inFlight: readonly string[];
  /** Source locations of the displayed excerpts. */
  readonly places: readonly string[];
}

export const shownBy = (page: Page): Promise<Shown> =>
  page.evaluate(() => {
    const texts = (selector: string): string[] =>
      [...document.querySelectorAll(selector)].map(({ textContent }) => textContent.trim());
    const words = [...document.querySelectorAll(".property")].map((property) =>
      [".name", ".now"].map((part) => property.querySelector(part)!.textContent).join(": "),
    );
    return {
      count: texts(".count").join(),
      said: texts(".player [aria-live]").join(),
      step: texts(".step :is(h2, p, li)"),
      row: texts("[aria-current=step]")[0] ?? null,
      arrows: texts(".diagram.over .arrow > title"),
      words,
      nodes: texts(".states > li"),
      changed: texts(".states > .changed > b"),
      inFlight: texts(".mail > li"),
      places: texts(".source figcaption"),
    };
  });

/** Returns the number of the current step. Throws if the page's widgets disagree on it. */
export const stepOf = async (page: Page): Promise<number> => {
  const { count, said, row } = await shownBy(page);
  const value = await page.getByRole("slider", { name: "step" }).inputValue();
  const numbers = [/^step (\d+) of/.exec(count)?.[1], /^step (\d+):/.exec(said)?.[1], value];
  const [from] = numbers;
  const current = isInRow(Number(from), row ?? "0") ? from : row;
  const [number, ...others] = new Set([...numbers, current]);
  if (others.length > 0)
    throw new Error(`the page shows several steps: ${[...numbers, current].join()}`);
  return Number(number);
};

/** Whether a row that begins with step numbers, such as `3–4, 7`, has a step. */
const isInRow = (step: number, row: string): boolean =>
  (/^\d+(?:(?:–|, )\d+)*/.exec(row)?.[0] ?? "").split(", ").some((range) => {
    const [first = 0, last = first] = range.split("–").map(Number);
    return first <= step && step <= last;
  });

/** Selects a tab of the player. */
export const withTab = async (page: Page, name: string): Promise<Page> => {
  await page.getByRole("button", { name, exact: true }).click();
  return page;
};

/** Goes to the last step. */
export const toEnd = async (page: Page): Promise<Page> => {
  await page.keyboard.press("End");
  return page;
};

/** Goes to step 0. */
export const toStart = async (page: Page): Promise<Page> => {
  await page.keyboard.press("Home");
  return page;
};
