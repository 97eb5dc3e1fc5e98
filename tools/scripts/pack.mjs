// Removes the script `prepare` from package.json before npm packs it, and with --undo restores it.
//
// That script builds a clone, as an installation from a git URL needs. The tarball is built already,
// and npm would warn its users of an install script.
import { readFileSync, writeFileSync } from "node:fs";

const manifest = new URL("../../package.json", import.meta.url);

const packed = readFileSync(manifest, "utf8").replace(/^ *"prepare": .*\r?\n/m, "");
// `prepare` follows `build`, and has the same command.
const restored = packed.replace(/^( *)"build"(: .*\r?\n)/m, '$&$1"prepare"$2');
writeFileSync(manifest, process.argv.includes("--undo") ? restored : packed);
