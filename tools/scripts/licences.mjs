// Collects the licence notices of the libraries in a bundle.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * Libraries that are published with a copy of another library inside, which a bundler cannot see.
 *
 * @type {Readonly<Record<string, string>>}
 */
const EMBEDDED = { "@dagrejs/dagre": "@dagrejs/graphlib" };

/** @param {readonly string[]} modules the paths of the files in a bundle. */
export function licencesOf(modules) {
  const packages = modules.flatMap(
    (id) => /^.*node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(id) ?? [],
  );
  const embedded = Object.entries(EMBEDDED).flatMap(([outer, inner]) =>
    packages.filter((path) => path.endsWith(outer)).map((path) => path.replace(outer, inner)),
  );
  const libraries = [...new Set([...packages, ...embedded])].toSorted().map(libraryIn);
  const texts = libraries.map(({ name, version, license, text }) => {
    // The Apache licence names no copyright holder, so one library's text serves for another.
    const isApache = license === "Apache-2.0";
    const shared = libraries.find((other) => isApache && other.license === license && other.text);
    if (text === null && shared === undefined)
      throw new Error(`${name} ${version} comes without a licence`);
    return `${name} ${version}\n\n${text ?? `${license}: see the text of ${shared?.name}.`}\n`;
  });
  return texts.join(`\n${"=".repeat(80)}\n\n`);
}

/** @param {string} folder */
function libraryIn(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
  const text = file === undefined ? null : readFileSync(join(folder, file), "utf8").trim();
  return { name, version, license, text };
}
