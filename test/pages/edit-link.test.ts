import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { editorTextOf } from "../../checks/cli/playground/margins.ts";
import {
  editHashOf,
  isEditLink,
  packText,
  parseEditLink,
  sharedTextOf,
  textOfLink,
  unpackText,
} from "../../checks/pages/explore/editor/edit-link.ts";
import { modelOfText } from "../support/edited.ts";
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
    expect(() => parseEditLink("#edit=paxos&v=4")).toThrow('version "4"');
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

describe("a link with a patch", () => {
  /** A link of version 2. Such links are in use, so this one must never be rewritten. */
  const RENAMING =
    "#edit=clock&v=2&patch=H4sIAAAAAAACA4uuVsrPSVGyUlJQyEvMTbVSiFFKzslPzo5R0onJU9JRykstR5EsTyxJzoBI1sYCAK4as0I9AAAA";

  it("is read and written as in version 2", async () => {
    const link = parseEditLink(RENAMING);
    expect(editHashOf(link)).toBe(RENAMING);
    expect(await textOfLink(link, CLOCK)).toBe(CLOCK.replace('"clock"', '"watch"'));
  });

  it("is short for one deleted line", async () => {
    const source = editorTextOf("paxos");
    const text = source.replace(/ *if \(latest !== null\).*\n/, "");
    const hash = editHashOf({ model: "paxos", ...(await sharedTextOf(text, source)) });
    expect(text).not.toBe(source);
    expect(hash.length).toBeLessThan(200);
    expect(await textOfLink(parseEditLink(hash), source)).toBe(text);
  });

  it.each([
    [
      "a line each",
      "paxos",
      { old: "  NodeId,\n  sometimes,\n", new: "  NodeId,\n  remove,\n  sometimes,\n" },
    ],
    [
      "one line",
      "phase-king",
      {
        old: 'import { add, become, cite, empty, hasVoted, int, vocabulary } from "strategos/model";\n',
        new: 'import { add, become, cite, empty, hasVoted, int, put, vocabulary } from "strategos/model";\n',
      },
    ],
  ])("opens if it adds to the imports of an earlier catalogue, on %s", async (_, name, change) => {
    const patch = await packText(JSON.stringify([change]));
    const text = (await textOfLink({ patch }, editorTextOf(name)))!;
    expect(text).toContain(change.new);
    expect(await modelOfText(text)).toMatchObject({ name });
  });

  it("gives way to the whole text if that is shorter", async () => {
    expect(await sharedTextOf("// mine", CLOCK)).toEqual({ code: await packText("// mine") });
  });

  it("quotes its changes if the model no longer has their lines", async () => {
    await expect(textOfLink(parseEditLink(RENAMING), "")).rejects.toThrow('name: "watch"');
  });

  it.each(["[", "{}", "[null]", '[{"old":"a"}]'])("is refused if it holds %s", async (json) => {
    await expect(textOfLink({ patch: await packText(json) }, CLOCK)).rejects.toThrow("damaged");
  });
});
