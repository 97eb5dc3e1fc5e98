// Makes two temporary changes to the clone before npm packs it, and with --undo takes them back.
//
// The package has the starters of `init` at `templates/`, but their source is `checks/templates`,
// and npm can neither rename a folder nor follow a link. So the folder is copied. `init` itself reads
// the source, which is shipped too, so that it also works in a package that was packed without scripts.
//
// The script `prepare` builds a clone, as an installation from a git URL needs. The tarball is built
// already, and npm would warn its users of an install script. So its package.json lacks that line.
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";

const source = new URL("../../checks/templates", import.meta.url);
const copy = new URL("../../templates", import.meta.url);
const manifest = new URL("../../package.json", import.meta.url);
const isUndoing = process.argv.includes("--undo");

rmSync(copy, { recursive: true, force: true });
if (!isUndoing) cpSync(source, copy, { recursive: true });

const packed = readFileSync(manifest, "utf8").replace(/^ *"prepare": .*\r?\n/m, "");
// `prepare` follows `build`, and has the same command.
const restored = packed.replace(/^( *)"build"(: .*\r?\n)/m, '$&$1"prepare"$2');
writeFileSync(manifest, isUndoing ? restored : packed);
