/** Tests `strategos linearize` on files that are not UTF-8. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { folderOfHistories, reads, writes } from "./histories.ts";

const { folder, run } = folderOfHistories();

describe("linearize", () => {
  it("reads UTF-16 with a byte-order mark, as PowerShell writes it", async () => {
    const text = readFileSync(join(folder, "stale.jsonl"), "utf8").replaceAll("\n", "\r\n");
    writeFileSync(join(folder, "wide.txt"), Buffer.from(`\u{feff}${text}`, "utf16le"));
    const { out } = await run("wide.txt");
    expect(out).toBe((await run("stale.jsonl")).out.replace("stale.jsonl", "wide.txt"));
  });

  it("reads UTF-32 in both byte orders", async () => {
    const text = `\u{feff}${readFileSync(join(folder, "good.jsonl"), "utf8")}`;
    const bytes = Buffer.from(Uint32Array.from(text, (letter) => letter.codePointAt(0)!).buffer);
    writeFileSync(join(folder, "little.txt"), bytes);
    writeFileSync(join(folder, "big.txt"), bytes.swap32());
    expect((await run("little.txt", "big.txt")).out).toContain("2 histories: 2 passed");
  });

  it("reads a Windows code page as Latin-1, and keeps distinct characters distinct", async () => {
    const lines = [...writes("Zoë", "é"), ...writes("Zoë", "è"), ...reads("bob", "é")];
    writeFileSync(join(folder, "latin.txt"), lines.join("\r\n"), "latin1");
    const { status, out, err } = await run("latin.txt");
    expect(err).toBe("strategos: latin.txt: not UTF-8, so it is read as Latin-1\n");
    expect(status).toBe(1);
    expect(out).toMatch(/Zoë +├ write "é" ┤ ├ write "è" ┤/);
  });

  it("honours --encoding, and gives wide characters two columns", async () => {
    // In Shift JIS, the second byte of this character is an ASCII backslash.
    const lines = [...writes("ann", "?"), ...reads("bob", null)].join("\n");
    writeFileSync(join(folder, "sjis.txt"), lines.replace("?", "\x95\x5c"), "latin1");
    const { out } = await run("sjis.txt", "--encoding", "Shift_JIS");
    expect(out).toContain(`  ann  ├ write "表" ┤\n  bob  ${" ".repeat(15)}├ read: null ┤`);
    expect(await run("sjis.txt", "--encoding", "runes")).toMatchObject({
      status: 2,
      err: "strategos: --encoding: expected a name such as gbk or shift_jis, actual runes\n",
    });
  });
});
