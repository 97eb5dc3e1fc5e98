/**
 * Files for a role of a model: system calls as pure functions of a node's state.
 *
 * The timer `WriteBack` makes one unsynced change durable, and a power loss discards the rest. So
 * the search tries every subset of the changes that `disk.ts` allows. Each call marks its result
 * (`file-calls.ts`), so that a crash can also fall between the calls of one rule.
 */
import { expectSchema, expectThat, isRecord, refuse } from "./arguments.ts";
import {
  applied,
  areOrdered,
  collected,
  type Disk,
  type DiskChange,
  namedIn,
  pathsOf,
  type Stored,
  synced,
  type WithDisk,
} from "./disk.ts";
import { marked } from "./file-calls.ts";
import type { Outcome, Role } from "./protocol-types.ts";
import { Schema as S } from "./schema.ts";

/** `data` for `data/log`, and `.` for `log`. */
type DirectoryOf<Path extends string> = Path extends `${infer Top}/${infer Rest}`
  ? Rest extends `${string}/${string}`
    ? `${Top}/${DirectoryOf<Rest>}`
    : Top
  : ".";

const directoryOf = (path: string): string => /^(.*)\//.exec(path)?.[1] ?? ".";

type StructRole = Role & { readonly state: { readonly fields: S.Struct.Fields } };
type Part<R, K extends string, Else> = R extends { readonly [_ in K]: infer T } ? T : Else;
type DiskFields<Path, Block> = {
  readonly [F in keyof WithDisk<Path, Block>]: S.Schema<WithDisk<Path, Block>[F]>;
};
type WriteBack = { readonly change: number; readonly torn: boolean };

type RoleWithDisk<R extends StructRole, Path, Block> = Omit<
  R,
  "state" | "durable" | "unsynced" | "timers"
> & {
  readonly state: S.Struct<R["state"]["fields"] & DiskFields<Path, Block>>;
  readonly durable: readonly (
    | (R extends { readonly durable: readonly (infer Field)[] } ? Field : never)
    | keyof WithDisk<Path, Block>
  )[];
  readonly unsynced: Part<R, "unsynced", unknown> & { readonly dirty: "clean" };
  readonly timers: Part<R, "timers", unknown> & {
    readonly WriteBack: { readonly [F in keyof WriteBack]: S.Schema<WriteBack[F]> };
  };
};

type SystemCall<Path, Block, Arguments extends readonly unknown[]> = <
  N extends WithDisk<Path, Block>,
>(
  node: N,
  ...given: Arguments
) => N;

/**
 * The file operations that `fileSystem` returns. Each takes a node's state and, except for `read`,
 * returns its next state. A call other than `read` and `create` on a file that does not exist makes
 * the model invalid.
 * @category Files
 */
export interface FileSystem<Path extends string, Block> {
  /**
   * Adds a disk to a role: durable fields of its state, and the timer `WriteBack`.
   *
   * @example
   * ```ts
   * import { fileSystem, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const fs = fileSystem(["data/log"], int(0, 3));
   * const { rules } = vocabulary({
   *   roles: { server: fs.role({ state: S.Struct({}) }) },
   * });
   * ```
   */
  readonly role: <const R extends StructRole>(role: R) => RoleWithDisk<R, Path, Block>;
  /**
   * The rule for the timer `WriteBack`, by which an unsynced change reaches the disk on its own.
   * Every role with files needs it.
   *
   * @example
   * ```ts
   * import { fileSystem, int, Schema as S, vocabulary } from "strategos/model";
   *
   * const fs = fileSystem(["data/log"], int(0, 3));
   * const { rules } = vocabulary({
   *   roles: { server: fs.role({ state: S.Struct({}) }) },
   * });
   * const server = rules.server({ WriteBack: fs.writeBack });
   * ```
   */
  readonly writeBack: <N extends WithDisk<Path, Block>>(
    node: N,
    event: WriteBack,
  ) => Outcome<N> | null;
  /**
   * Returns the disk's fields for a node's initial state, with these files already durable.
   *
   * @example
   * ```ts
   * import { become, fileSystem, int } from "strategos/model";
   *
   * const fs = fileSystem(["data/log"], int(0, 3));
   * const initial = {
   *   server: () => [become({ isReady: false, ...fs.initial({ "data/log": [1] }) })],
   * };
   * ```
   */
  readonly initial: (files?: { readonly [P in Path]?: readonly Block[] }) => WithDisk<Path, Block>;
  /**
   * Returns the blocks of a file, unsynced ones included, or null if it does not exist.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * fs.read(node, "etc/config"); // => ["old"]
   * fs.read(node, "etc/temp"); // => null
   * ```
   */
  readonly read: (node: WithDisk<Path, Block>, path: Path) => readonly Stored<Block>[] | null;
  /**
   * Creates an empty file, or truncates the existing one.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * fs.read(fs.create(node, "etc/config"), "etc/config"); // => []
   * ```
   */
  readonly create: SystemCall<Path, Block, [path: Path]>;
  /**
   * Appends a block to a file.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * fs.read(fs.write(node, "etc/config", "new"), "etc/config"); // => ["old", "new"]
   * ```
   */
  readonly write: SystemCall<Path, Block, [path: Path, block: Block]>;
  /**
   * Replaces the block of a file at an index, counted from 0.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * fs.read(fs.overwrite(node, "etc/config", 0, "new"), "etc/config"); // => ["new"]
   * ```
   */
  readonly overwrite: SystemCall<Path, Block, [path: Path, at: number, block: Block]>;
  /**
   * Shortens a file to a number of blocks.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * fs.read(fs.truncate(node, "etc/config", 0), "etc/config"); // => []
   * ```
   */
  readonly truncate: SystemCall<Path, Block, [path: Path, length: number]>;
  /**
   * Gives a file the second name `to`, which must not exist: a hard link.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * fs.read(fs.link(node, "etc/config", "etc/temp"), "etc/temp"); // => ["old"]
   * ```
   */
  readonly link: SystemCall<Path, Block, [path: Path, to: Path]>;
  /**
   * Renames a file atomically, and replaces the file `to` if there is one.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * const moved = fs.rename(node, "etc/config", "etc/temp");
   * fs.read(moved, "etc/temp"); // => ["old"]
   * fs.read(moved, "etc/config"); // => null
   * ```
   */
  readonly rename: SystemCall<Path, Block, [path: Path, to: Path]>;
  /**
   * Removes a file's name from its directory.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * fs.read(fs.unlink(node, "etc/config"), "etc/config"); // => null
   * ```
   */
  readonly unlink: SystemCall<Path, Block, [path: Path]>;
  /**
   * Makes the contents of a file durable, but not its name.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * const written = fs.write(node, "etc/config", "new");
   * // No change is left that a power loss could discard.
   * fs.fsync(written, "etc/config").dirty; // => []
   * ```
   */
  readonly fsync: SystemCall<Path, Block, [path: Path]>;
  /**
   * Makes the names in a directory durable, but not the contents of its files.
   *
   * @example
   * ```ts
   * import { fileSystem, Schema as S } from "strategos/model";
   *
   * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
   * const node = fs.initial({ "etc/config": ["old"] });
   *
   * const created = fs.create(node, "etc/temp");
   * // No change is left that a power loss could discard.
   * fs.fsyncDirectory(created, "etc").dirty; // => []
   * ```
   */
  readonly fsyncDirectory: SystemCall<Path, Block, [directory: DirectoryOf<Path>]>;
}

/**
 * Creates a file system for a model's nodes, in which a power loss may discard changes that were
 * not synced. A file is a list of blocks, and directories always exist.
 *
 * @param paths all names that a file may have, such as `data/log`.
 * @param most how many changes may be unsynced at once; more make the model invalid.
 * @example
 * ```ts
 * import { fileSystem, Schema as S } from "strategos/model";
 *
 * const fs = fileSystem(["etc/config", "etc/temp"], S.Literal("old", "new"));
 * const node = fs.initial({ "etc/config": ["old"] });
 *
 * // Replace the file so that no power loss leaves it half written.
 * const written = fs.write(fs.create(node, "etc/temp"), "etc/temp", "new");
 * const renamed = fs.rename(fs.fsync(written, "etc/temp"), "etc/temp", "etc/config");
 * const saved = fs.fsyncDirectory(renamed, "etc");
 * ```
 * @category Files
 */
export const fileSystem = <const Path extends string, Block, I>(
  paths: readonly [Path, ...Path[]],
  block: S.Schema<Block, I>,
  most = 8,
): FileSystem<Path, Block> => {
  const usage = 'fileSystem(["data/log"], int(0, 3))';
  const areNames = Array.isArray(paths) && paths.every((path) => typeof path === "string");
  expectThat(areNames && paths.length > 0, `expected a list of paths: write ${usage}`);
  expectSchema(block, usage);
  expectThat(Number.isInteger(most) && most > 0, "expected a positive number of unsynced changes");
  type Node = WithDisk<Path, Block>;

  const expectAmong = (known: readonly string[], what: string, name: string): void =>
    expectThat(known.includes(name), `unknown ${what} ${name}; known: ${known.join(", ")}`);
  const cached = ({ disk, dirty }: Node): Disk<Path, Block> => dirty.reduce(applied, disk);
  const lookUp = (node: Node, path: Path): number | undefined => {
    expectAmong(paths, "path", path);
    return cached(node).names.get(path);
  };
  const open = (node: Node, path: Path): number => {
    const inode = lookUp(node, path);
    expectThat(inode !== undefined, `the file ${path} does not exist`);
    return inode;
  };
  const blocksOf = (node: Node, inode: number) => cached(node).inodes.get(inode) ?? [];
  const changed = <N extends Node>(node: N, change: DiskChange<Path, Block>): N => {
    const limit = `more than ${most} changes are unsynced: raise the third argument of fileSystem`;
    expectThat(node.dirty.length < most, limit);
    return { ...node, dirty: [...node.dirty, change] };
  };

  const truncated = <N extends Node>(node: N, inode: number, at: number): N => {
    if (at === blocksOf(node, inode).length) return node;
    return changed(node, at === 0 ? { do: "truncate", inode } : { do: "shorten", inode, at });
  };
  const expectBelow = (end: number, what: string, given: number): void =>
    expectThat(
      Number.isInteger(given) && given >= 0 && given < end,
      `expected ${what}: a whole number below ${end}, actual ${given}`,
    );

  const calls: Omit<FileSystem<Path, Block>, "role" | "writeBack" | "initial" | "read"> = {
    create: (node, path) => {
      const old = lookUp(node, path);
      if (old !== undefined) return truncated(node, old, 0);
      const named = namedIn(node);
      let inode = 0;
      while (named.has(inode)) inode++;
      // A power loss may have left blocks in an inode without a name.
      return changed(collected(node), { do: "create", path, inode });
    },
    write: (node, path, block) => {
      const inode = open(node, path);
      return changed(node, { do: "write", inode, at: blocksOf(node, inode).length, block });
    },
    overwrite: (node, path, at, block) => {
      const inode = open(node, path);
      expectBelow(blocksOf(node, inode).length, `the index of a block of ${path}`, at);
      return changed(node, { do: "write", inode, at, block });
    },
    truncate: (node, path, length) => {
      const inode = open(node, path);
      expectBelow(blocksOf(node, inode).length + 1, `the new length of ${path}`, length);
      return truncated(node, inode, length);
    },
    link: (node, path, to) => {
      expectThat(lookUp(node, to) === undefined, `the file ${to} exists`);
      return changed(node, { do: "create", path: to, inode: open(node, path) });
    },
    rename: (node, path, to) => {
      const [replaced, inode] = [lookUp(node, to), open(node, path)];
      // POSIX: renaming a file to another of its own names does nothing.
      return replaced === inode ? node : changed(node, { do: "rename", path, to, inode });
    },
    unlink: (node, path) => changed(node, { do: "unlink", path, inode: open(node, path) }),
    fsync: (node, path) => {
      const inode = open(node, path);
      return synced(node, (change) => change.inode === inode && !("path" in change));
    },
    fsyncDirectory: (node, directory) => {
      expectAmong([...new Set(paths.map(directoryOf))], "directory", directory);
      return synced(node, (change: DiskChange<Path, Block>) =>
        pathsOf(change).some((path) => directoryOf(path) === directory),
      );
    },
  };

  return {
    ...(Object.fromEntries(
      Object.entries(calls).map(([name, call]) => [name, marking(name, call as AnyCall)]),
    ) as typeof calls),
    role: (role) => withDisk(role, fieldsOf(paths, block), most) as never,
    writeBack,
    initial: (files = {}) => {
      if (!isRecord(files) || !Object.values(files).every(Array.isArray))
        refuse("a list of blocks for each file", 'initial({ "data/log": [1, 2] })');
      const entries = Object.entries(files) as [Path, readonly Block[]][];
      for (const [path] of entries) expectAmong(paths, "path", path);
      const names = new Map(entries.map(([path], inode) => [path, inode]));
      const inodes = new Map(
        entries.flatMap(([, blocks], inode) => (blocks.length === 0 ? [] : [[inode, blocks]])),
      );
      return { disk: { names, inodes }, dirty: [], clean: [] };
    },
    read: (node, path) => {
      expectCall("read", node, [path]);
      const inode = lookUp(node, path);
      return inode === undefined ? null : blocksOf(node, inode);
    },
  };
};

type AnyCall = (
  node: WithDisk<unknown, unknown>,
  ...given: unknown[]
) => WithDisk<unknown, unknown>;

/** The parameters that follow the node, for the calls that take more than a path. */
const PARAMETERS: Readonly<Record<string, readonly string[]>> = {
  write: ["path", "block"],
  overwrite: ["path", "index", "block"],
  truncate: ["path", "length"],
  link: ["path", "to"],
  rename: ["path", "to"],
};

/** Throws unless a call has a node with files and all its arguments. The calls check their values. */
const expectCall = (
  name: string,
  node: WithDisk<unknown, unknown>,
  given: readonly unknown[],
): void => {
  const names = PARAMETERS[name] ?? ["path"];
  const hasFiles = node?.dirty !== undefined;
  const missing = hasFiles ? names.find((_, at) => given[at] === undefined) : "node";
  if (missing !== undefined)
    refuse(
      hasFiles ? `the argument ${missing}` : "the state of a node with files",
      `${name}(node, ${names.join(", ")})`,
    );
};

const marking =
  (name: string, call: AnyCall): AnyCall =>
  (node, ...given) => {
    expectCall(name, node, given);
    const paths = given.slice(0, name === "rename" || name === "link" ? 2 : 1);
    return marked([name, ...paths].join(" "), node, call(node, ...given));
  };

/** One change reaches the disk, unless it must wait for another. A torn write stays unsynced. */
const writeBack = <N extends WithDisk<unknown, unknown>>(
  node: N,
  event: WriteBack,
): Outcome<N> | null => {
  if (node?.dirty === undefined || typeof event?.change !== "number")
    refuse("a node with files and its timer", "WriteBack: files.writeBack");
  const { change: chosen, torn } = event;
  const change = node.dirty[chosen];
  if (
    change === undefined ||
    node.dirty.slice(0, chosen).some((earlier) => areOrdered(earlier, change))
  )
    return null;
  if (!torn) return { state: synced(node, (_, at) => at === chosen), sends: [] };
  if (change.do !== "write" || node.disk.inodes.get(change.inode)?.[change.at] === "torn")
    return null;
  return { state: { ...node, disk: applied(node.disk, { ...change, block: "torn" }) }, sends: [] };
};

const fieldsOf = <Block>(
  paths: readonly [string, ...string[]],
  block: S.Schema<Block, unknown>,
) => {
  const [path, inode] = [S.Literal(...paths), S.Int];
  const blocks = S.Array(S.Union(block, S.Literal("torn")));
  const Change = S.Union(
    S.Struct({ do: S.Literal("create", "unlink"), path, inode }),
    S.Struct({ do: S.Literal("rename"), path, to: path, inode }),
    S.Struct({ do: S.Literal("truncate"), inode }),
    S.Struct({ do: S.Literal("write"), inode, at: S.Int, block }),
    S.Struct({ do: S.Literal("shorten"), inode, at: S.Int }),
  );
  return {
    disk: S.Struct({
      names: S.ReadonlyMap({ key: path, value: inode }),
      inodes: S.ReadonlyMap({ key: inode, value: blocks }),
    }),
    dirty: S.Array(Change),
    clean: S.Tuple(),
  };
};

const withDisk = (role: StructRole, fields: S.Struct.Fields, most: number): Role => {
  const own = role?.state?.fields;
  expectThat(
    own !== undefined,
    "a role with files needs a state that is an S.Struct: write role({ state: S.Struct({}) })",
  );
  const added = Object.keys(fields);
  const taken = added.find((name) => name in own) ?? (role.timers?.["WriteBack"] && "WriteBack");
  expectThat(taken === undefined, `the name ${taken} is reserved in a role with files`);
  const change = S.Literal(...(Array.from({ length: most }, (_, at) => at) as [number]));
  return {
    ...role,
    state: S.Struct({ ...own, ...fields }),
    durable: [...(role.durable ?? []), ...added],
    unsynced: { ...role.unsynced, dirty: "clean" },
    timers: { ...role.timers, WriteBack: { change, torn: S.Boolean } },
  };
};
