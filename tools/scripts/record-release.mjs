// Records the public surface of a release, which `test/released` then holds all later commits to:
//
//     node --import tsx/esm tools/scripts/record-release.mjs CHECKOUT
//
// CHECKOUT is a clone at the released commit, after `npm ci`. Its file gets what earlier releases
// lack, so record releases in their order, and only once.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { readSurface } from "../../test/released/read-surface.ts";
import {
  factsMissingFrom,
  printSurface,
  readReleases,
  SURFACES,
} from "../../test/released/surface.ts";

const [checkout] = process.argv.slice(2);
if (checkout === undefined) {
  console.error("usage: node --import tsx/esm tools/scripts/record-release.mjs CHECKOUT");
  process.exit(2);
}

const commit = execFileSync("git", ["rev-parse", "HEAD"], { cwd: checkout, encoding: "utf8" });
const earlier = [...readReleases().values()].flat();
const added = factsMissingFrom(earlier, await readSurface(resolve(checkout), earlier));
const file = join(SURFACES, `${commit.slice(0, 8)}.txt`);
writeFileSync(file, printSurface(added), { flag: "wx" });
console.log(`wrote ${added.length} facts to ${file}`);
