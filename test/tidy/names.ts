import type { Code } from "./source.ts";

const KEBAB = /^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.[a-z0-9]+(?:-[a-z0-9]+)*)*$/;

export function findOddNames(files: readonly Code[]): string[] {
  return files
    .filter(({ path }) => !path.split("/").every((name) => KEBAB.test(name)))
    .map(({ path }) => `${path}:1 is not named in kebab-case`);
}
