// Replaces `test/released/surface.txt`, the public surface that later commits must keep:
//
//     node tools/scripts/record-release.mjs [CHECKOUT]
//
// CHECKOUT must be built, and defaults to the current folder. The script prints each fact that the
// snapshot loses, since such a change needs an upgrade step in the changelog.
import { resolve } from "node:path";
import { readSurface } from "../../test/released/read-surface.ts";
import {
  factsMissingFrom,
  printFact,
  readSnapshot,
  writeSnapshot,
} from "../../test/released/surface.ts";

const [checkout = "."] = process.argv.slice(2);
const recorded = readSnapshot();
const present = await readSurface(resolve(checkout), recorded);

writeSnapshot(present);
for (const fact of factsMissingFrom(present, recorded)) console.log(`removed ${printFact(fact)}`);
