/** Finds the package that a real file belongs to. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

export interface Package {
  /** The folder of the package; for a file outside of all packages, its own folder. */
  readonly root: string;
  /** The `type` field of the nearest `package.json`. */
  readonly type: unknown;
}

/** An installed package may hold more `package.json` files, which only set a `type`. */
const INSTALLED = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+(?=[\\/])/;

const manifests = new Map<string, Package | null>();

export const isInstalled = (file: string): boolean => INSTALLED.test(file);

export const packageOf = (file: string): Package => {
  const nearest = manifestAbove(dirname(file));
  return { root: INSTALLED.exec(file)?.[0] ?? nearest?.root ?? dirname(file), type: nearest?.type };
};

const manifestAbove = (folder: string): Package | null => {
  let found = manifests.get(folder);
  if (found !== undefined) return found;
  const [file, parent] = [join(folder, "package.json"), dirname(folder)];
  if (existsSync(file)) found = { root: folder, type: JSON.parse(readText(file)).type };
  else found = parent === folder ? null : manifestAbove(parent);
  manifests.set(folder, found);
  return found;
};

/** Reads a text file without its byte order mark. */
export const readText = (file: string): string => readFileSync(file, "utf8").replace(/^\uFEFF/, "");
