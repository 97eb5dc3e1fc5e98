import { chmodSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { findChromium } from "../../../tools/scripts/chromium.mjs";
import { temporaryFolder, write } from "../../cli/strategos.ts";

const program = (name: string): { readonly folder: string; readonly path: string } => {
  const folder = temporaryFolder();
  const path = write(folder, name, "#!/bin/sh");
  chmodSync(path, 0o755);
  return { folder, path };
};

const chrome = program("google-chrome");
const chromium = program("chromium");

describe("the Chromium for browser tests", () => {
  it("is found on the PATH under any of its names", () => {
    expect(findChromium({ PATH: `/nowhere:${chrome.folder}` })).toBe(chrome.path);
    expect(findChromium({ PATH: `${chrome.folder}:${chromium.folder}` })).toBe(chromium.path);
  });

  it("is taken from the environment variable if set, without fallback", () => {
    const { folder: PATH } = chromium;
    expect(findChromium({ PATH, CHROMIUM_PATH: chrome.path })).toBe(chrome.path);
    expect(findChromium({ PATH, CHROME_PATH: chrome.path })).toBe(chrome.path);
    expect(findChromium({ PATH, CHROME_PATH: "" })).toBe(chromium.path);
    expect(findChromium({ PATH, CHROMIUM_PATH: "/nowhere/chromium" })).toBe(null);
  });

  it("must be an executable file", () => {
    const { folder } = chrome;
    write(folder, "chromium", "a text");
    expect(findChromium({ PATH: folder })).toBe(chrome.path);
    expect(findChromium({ PATH: "", STRATEGOS_PATH_ONLY: "1" })).toBe(null);
    expect(findChromium({ CHROMIUM_PATH: folder })).toBe(null);
  });
});
