/**
 * A POSIX disk as a value: what is durable, and a list of changes that are not. The contents of a
 * file and its name in a directory become durable separately. Only the order of changes to one name
 * or block is kept, and that of a truncation and the writes beyond it.
 */

/** A block of a file; `torn` if a power loss left it partly written, or zeroed. */
export type Stored<Block> = Block | "torn";

export interface Disk<Path, Block> {
  readonly names: ReadonlyMap<Path, number>;
  /** The blocks of each inode; absent if it is empty. */
  readonly inodes: ReadonlyMap<number, readonly Stored<Block>[]>;
}

export type DiskChange<Path, Block> = { readonly inode: number } & (
  | { readonly do: "create" | "unlink"; readonly path: Path }
  | { readonly do: "rename"; readonly path: Path; readonly to: Path }
  | { readonly do: "truncate" }
  | { readonly do: "shorten"; readonly at: number }
  | { readonly do: "write"; readonly at: number; readonly block: Stored<Block> }
);

/**
 * The fields that a file system adds to the state of a node.
 * @category Files
 */
export interface WithDisk<Path, Block> {
  /** What a power loss leaves. */
  readonly disk: Disk<Path, Block>;
  /** The changes that the node sees and a power loss discards, oldest first. */
  readonly dirty: readonly DiskChange<Path, Block>[];
  /** Always empty: the value to which a power loss resets `dirty`. */
  readonly clean: readonly [];
}

export const applied = <Path, Block>(
  disk: Disk<Path, Block>,
  change: DiskChange<Path, Block>,
): Disk<Path, Block> => {
  const [names, inodes] = [new Map(disk.names), new Map(disk.inodes)];
  const { inode } = change;
  if (change.do === "write") {
    const blocks = [...(inodes.get(inode) ?? [])];
    while (blocks.length < change.at) blocks.push("torn");
    blocks[change.at] = change.block;
    inodes.set(inode, blocks);
  } else if (change.do === "shorten") {
    const blocks = inodes.get(inode) ?? [];
    inodes.set(
      inode,
      Array.from({ length: change.at }, (_, at) => (at < blocks.length ? blocks[at]! : "torn")),
    );
  } else if (change.do === "truncate") inodes.delete(inode);
  else if (change.do === "create") names.set(change.path, inode);
  else {
    names.delete(change.path);
    if (change.do === "rename") names.set(change.to, inode);
  }
  return { names, inodes };
};

/** The names that a change affects; none if it changes the contents of a file. */
export const pathsOf = <Path>(change: DiskChange<Path, unknown>): readonly Path[] =>
  change.do === "rename" ? [change.path, change.to] : "path" in change ? [change.path] : [];

/** Whether two changes reach the disk in the order in which they were made. */
export const areOrdered = <C extends DiskChange<unknown, unknown>>(one: C, other: C): boolean =>
  "path" in one || "path" in other
    ? pathsOf(one).some((path) => pathsOf(other).includes(path))
    : one.inode === other.inode && overlap(blocksOf(one), blocksOf(other));

type Range = readonly [from: number, to: number];

/** The blocks that a change of contents affects. */
const blocksOf = (change: DiskChange<unknown, unknown>): Range => {
  if (change.do === "write") return [change.at, change.at + 1];
  return [change.do === "shorten" ? change.at : 0, Infinity];
};

const overlap = ([from, to]: Range, [start, end]: Range): boolean => from < end && start < to;

/** The inodes that have a name now, or may have one after a power loss. */
export const namedIn = ({ disk, dirty }: WithDisk<unknown, unknown>): ReadonlySet<number> =>
  new Set([
    ...disk.names.values(),
    ...dirty.flatMap((change) => ("path" in change ? [change.inode] : [])),
  ]);

/** Frees the inodes that no name can reach, so that their numbers are reused and states recur. */
export const collected = <N extends WithDisk<unknown, unknown>>(node: N): N => {
  const named = namedIn(node);
  const inodes = new Map([...node.disk.inodes].filter(([inode]) => named.has(inode)));
  const dirty = node.dirty.filter(({ inode }) => named.has(inode));
  return { ...node, disk: { ...node.disk, inodes }, dirty };
};

/** Makes the chosen changes durable, with the earlier ones that must precede them. */
export const synced = <Path, Block, N extends WithDisk<Path, Block>>(
  node: N,
  isChosen: (change: DiskChange<Path, Block>, at: number) => boolean,
): N => {
  const saved: DiskChange<Path, Block>[] = [];
  const dirty: DiskChange<Path, Block>[] = [];
  for (const [at, change] of [...node.dirty.entries()].toReversed()) {
    const isSaved = isChosen(change, at) || saved.some((later) => areOrdered(change, later));
    (isSaved ? saved : dirty).unshift(change);
  }
  return collected({ ...node, disk: saved.reduce(applied, node.disk), dirty });
};
