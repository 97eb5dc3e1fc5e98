import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import {
  editHashOf,
  isEditLink,
  packText,
  parseEditLink,
  unpackText,
} from "../../checks/pages/explore/editor/edit-link.ts";
import { CLOCK, CLOCK_LINK } from "./clock-draft.ts";

describe("a link to the editor", () => {
  const link = parseEditLink(CLOCK_LINK);
  const code = link.code!;

  it("is read and written as in version 1", async () => {
    expect(link).toMatchObject({ model: "clock", scenario: "day", bug: undefined });
    expect(editHashOf(link)).toBe(CLOCK_LINK);
    expect(await unpackText(code)).toBe(CLOCK);
    expect(await unpackText(await packText(CLOCK))).toBe(CLOCK);
  });

  it("is not mistaken for a link to a game", () => {
    expect([CLOCK_LINK, "#v=1&model=edit&do=edit"].map(isEditLink)).toEqual([true, false]);
  });

  it("is refused in another version", () => {
    expect(() => parseEditLink("#edit=paxos&v=2")).toThrow('version "2"');
  });

  it.each([
    ["cut short", code.slice(0, -8)],
    ["altered", `${code.slice(0, 99)}AAAA${code.slice(103)}`],
    ["not base64", "%"],
  ])("is refused if it is %s", async (_, damaged) => {
    await expect(unpackText(damaged)).rejects.toThrow("damaged");
  });

  it("holds at most 500,000 bytes", async () => {
    const longest = "x".repeat(500_000);
    expect(await unpackText(await packText(longest))).toHaveLength(longest.length);
    await expect(packText(`${longest}x`)).rejects.toThrow("at most 500,000");
    await expect(unpackText(gzipSync(`${longest}x`).toString("base64url"))).rejects.toThrow(
      "at most 500,000",
    );
  });
});
