/**
 * A marker file exists while a snapshot is written, and a restart discards a marked snapshot.
 *
 * Source    ClickHouse, issue 111339: the marker is unlinked without an fsync of its directory, and
 *           comes back after a power loss, when the log has been compacted.
 * Left out  The files of the log, which is two durable indices. A second snapshot.
 */
import {
  always,
  become,
  fileSystem,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const Index = int(0, 2);
const fs = fileSystem(["marker", "snapshot"], Index);

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    keeper: fs.role({
      // The log has the entries after `first`, up to `last`.
      state: S.Struct({ step: int(0, 6), first: Index, last: Index }),
      durable: ["first", "last"],
      requests: { Write: {} },
      timers: { Snapshot: {} },
    }),
  },
});

const keeper = (syncsDirectory: boolean) =>
  rules.keeper({
    Write: (node) => (node.last < 2 ? become({ ...node, last: node.last + 1 }) : null),
    Snapshot: (node) => {
      if (node.first > 0 || node.last === 0) return null;
      const next = [
        () => fs.create(node, "marker"),
        () => fs.write(fs.create(node, "snapshot"), "snapshot", node.last),
        () => fs.fsyncDirectory(fs.fsync(node, "snapshot"), "."),
        () => fs.unlink(node, "marker"),
        () => (syncsDirectory ? fs.fsyncDirectory(node, ".") : node),
        () => ({ ...node, first: indexIn(fs.read(node, "snapshot")) }),
      ][node.step]!;
      return become({ ...next(), step: node.step + 1 });
    },
    Restart: (node) => {
      const isMarked = fs.read(node, "marker") && fs.read(node, "snapshot");
      return become(isMarked ? fs.unlink(node, "snapshot") : node);
    },
    WriteBack: fs.writeBack,
  });

const indexIn = (snapshot: ReturnType<typeof fs.read>): number =>
  typeof snapshot?.[0] === "number" ? snapshot[0] : 0;

const files = observe({
  keeper: (node) => ({ first: node.first, snapshot: indexIn(fs.read(node, "snapshot")) }),
});

export default model({
  name: "keeper-snapshot-marker",
  source: "ClickHouse, issue 111339",
  population: () => ({ keeper: 1 }),
  initial: { keeper: () => [become({ step: 0, first: 0, last: 0, ...fs.initial() })] },
  rules: { keeper: keeper(true) },
  properties: {
    "no-gap": always(files, ({ keeper }) => keeper.every((peer) => peer.first <= peer.snapshot)),
    compacts: sometimes(files, ({ keeper }) => keeper.some(({ first }) => first > 0)),
  },
  scenarios: { "power-loss": { parameters: {}, faults: { powerLoss: 1, restart: 1 } } },
  bugs: {
    "no-directory-sync": {
      breaks: "no-gap",
      in: "power-loss",
      length: 9,
      rules: { keeper: keeper(false) },
    },
  },
});
