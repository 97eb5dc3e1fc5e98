/** The metamorphic laws on some hundred models each; `npm run laws` tries 10,000. */
import { describe, expect, it } from "vitest";
import { LAWS } from "./all.ts";
import { obey } from "./law.ts";

const SEED = 1;

describe("the checker obeys the law that", () => {
  it.each(LAWS.map((law) => [law.claim, law] as const))("%s", async (_, law) => {
    const cases = await obey(law, SEED, law.byDay);
    expect([...cases.keys()]).toEqual(expect.arrayContaining([...law.covers]));
  });
});
