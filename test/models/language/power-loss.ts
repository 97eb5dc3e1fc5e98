/** Runs system calls on the file system of models, and lists what a power loss may leave. */
import { fileSystem, Schema as S } from "../../../models/language/protocol.ts";

export const PATHS = ["d/f", "d/t", "e/g"] as const;
export type Path = (typeof PATHS)[number];

export const fs = fileSystem(PATHS, S.Int);
export type Node = ReturnType<typeof fs.initial>;

/** Such as `d/f=0? d/t=`, with a question mark for a torn block. */
export const textOf = (read: (path: Path) => readonly (number | "torn")[] | null): string =>
  PATHS.flatMap((path) => {
    const blocks = read(path)?.map((block) => (block === "torn" ? "?" : block));
    return blocks === undefined ? [] : [`${path}=${blocks.join("")}`];
  }).join(" ");

/** The node after each sequence of write-backs. */
export const writtenBack = (start: Node): readonly Node[] => {
  const keyOf = (node: Node): string =>
    JSON.stringify(node, (_, part) =>
      part instanceof Map ? [...part].map(String).toSorted() : part,
    );
  const found = new Map([[keyOf(start), start]]);
  for (const node of found.values())
    for (const change of node.dirty.keys())
      for (const torn of [false, true]) {
        const next = fs.writeBack(node, { change, torn })?.state;
        if (next !== undefined && !found.has(keyOf(next))) found.set(keyOf(next), next);
      }
  return [...found.values()];
};

export const afterPowerLoss = (node: Node): readonly string[] => {
  const texts = writtenBack(node).map((state) =>
    textOf((path) => fs.read({ ...state, dirty: [] }, path)),
  );
  return [...new Set(texts)].toSorted();
};
