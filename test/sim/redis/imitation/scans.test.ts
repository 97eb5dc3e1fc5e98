import { describe, expect, it } from "vitest";
import { type Client, type Reply, simulated } from "./conversation.ts";

const NAMES = Array.from({ length: 200 }, (_, at) => `m${at}`);
const LATEST = "v6; 1";

const textsIn = (reply: Reply): string[] =>
  [reply]
    .flat()
    .slice(1)
    .map((item) => String(item).slice(1));

/** Follows a scan's cursor to its end, and returns the pages. `#` stands for the cursor. */
const pagesOf = async (client: Client, command: string, onPage?: (page: string[]) => unknown) => {
  const pages: string[][] = [];
  for (let cursor = "0"; pages.length < NAMES.length;) {
    const [, next, page] = await client.ask(command.replace("#", cursor));
    pages.push(textsIn(page!));
    await onPage?.(pages.at(-1)!);
    cursor = String(next).slice(1);
    if (cursor === "0") break;
  }
  return pages;
};

const scanAfter = (write: string, command: string, replay = LATEST) =>
  simulated(async (connect) => {
    const client = connect();
    await client.ask(write);
    return pagesOf(client, command);
  }, replay);

const MSET = `MSET ${NAMES.join(" 1 ")} 1`;

describe("a scan of the simulated Redis", () => {
  it.for([
    [MSET, "SCAN #", 10],
    [MSET, "SCAN # COUNT 50 TYPE string", 50],
    [`SADD s ${NAMES.join(" ")}`, "SSCAN s #", 10],
    [`HSET h ${NAMES.join(" 1 ")} 1`, "HSCAN h #", 10],
    [`ZADD z 1 ${NAMES.join(" 1 ")}`, "ZSCAN z #", 10],
  ] as const)("returns each item once, in several pages: %#", async ([write, command, count]) => {
    const pages = await scanAfter(write, command);
    const sizes = pages.slice(0, -1).map((page) => page.filter((text) => text !== "1").length);
    expect(Math.min(...sizes)).toBeGreaterThanOrEqual(count);
    expect(Math.max(...sizes)).toBeOneOf([count + 1, count + 2]);
    expect(
      pages
        .flat()
        .filter((text) => text !== "1")
        .toSorted(),
    ).toEqual(NAMES.toSorted());
  });

  it("filters each page after taking it", async () => {
    const pages = await scanAfter(MSET, "SCAN # MATCH m7");
    expect([pages.length > 15, pages.flat()]).toEqual([true, ["m7"]]);
  });

  it("misses no key if those that it has returned are deleted", async () => {
    const left = await simulated(async (connect) => {
      const client = connect();
      await client.ask(MSET);
      await pagesOf(client, "SCAN #", (page) => client.ask(["DEL", ...page]));
      return client.ask("DBSIZE");
    }, LATEST);
    expect(left).toBe(":0");
  });

  it("has an order that follows the seed", async () => {
    const first = await scanAfter(MSET, "SCAN #");
    expect(await scanAfter(MSET, "SCAN #")).toEqual(first);
    expect(await scanAfter(MSET, "SCAN #", "v6; 2")).not.toEqual(first);
  });

  it("returns all keys at once in the run of an old token", async () => {
    expect(await scanAfter(MSET, "SCAN #", "v5; 1")).toEqual([NAMES]);
  });
});
