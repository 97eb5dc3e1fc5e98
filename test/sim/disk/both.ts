/** Runs one script on the real file system, in a temporary folder, and on a simulated one. */
import realFs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inHost } from "../../support/worlds.ts";

export type Fs = typeof realFs;

/** @param root an empty directory, three levels below any that others use. */
export type Script = (fs: Fs, root: string) => unknown;

/** The simulator has the error codes of Linux. */
export const IS_LINUX = process.platform === "linux";

const run = async (script: Script, fs: Fs, folder: string): Promise<unknown> => {
  const root = `${folder}/1/2/root`;
  fs.mkdirSync(root, { recursive: true });
  return JSON.parse(JSON.stringify(await script(fs, root)).replaceAll(folder, ""));
};

export async function onBoth(script: Script): Promise<{ real: unknown; simulated: unknown }> {
  const folder = realFs.realpathSync(realFs.mkdtempSync(join(tmpdir(), "strategos-disk-")));
  try {
    const real = await run(script, realFs, folder);
    const simulated = await inHost(async (host) =>
      run(script, (await host.import("node:fs")).default, "/tmp/simulated"),
    );
    return { real, simulated };
  } finally {
    realFs.rmSync(folder, { recursive: true });
  }
}

/** The result of each attempt in turn, or the given fields of its error. */
export async function outcomes(
  attempts: readonly (() => unknown)[],
  fields: readonly string[] = ["code"],
): Promise<unknown[]> {
  const results: unknown[] = [];
  for (const attempt of attempts)
    try {
      results.push((await attempt()) ?? "nothing");
    } catch (error) {
      results.push(fields.map((field) => Reflect.get(error as object, field)));
    }
  return results;
}

/** All that lies below a directory. */
export const treeOf = (fs: Fs, path: string): unknown => {
  const stats = fs.lstatSync(path);
  if (stats.isSymbolicLink()) return `to ${fs.readlinkSync(path)}`;
  if (stats.isFile()) return [fs.readFileSync(path, "latin1"), stats.nlink];
  return fs.readdirSync(path).map((name) => [name, treeOf(fs, `${path}/${name}`)]);
};
