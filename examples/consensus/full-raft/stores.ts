/** Two stores for the full Raft: the test's own, and a write-ahead log in a file. */
import type { ConsensusNode } from "strategos/sim";

export interface Entry {
  readonly index: number;
  readonly term: number;
  /** An entry has a command, a configuration, or neither. */
  readonly command?: string | undefined;
  readonly voters?: readonly string[];
}

export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly voters: readonly string[];
  readonly commands: readonly string[];
}

export interface Stored {
  vote: { readonly term: number; readonly votedFor: string | null };
  snapshot: Snapshot;
  log: readonly Entry[];
}

export interface Store {
  readonly stored: Partial<Stored>;
  /** The caller awaits each write before it begins the next. */
  readonly save: (change: Partial<Stored>) => Promise<unknown>;
}

export async function openStore({ asyncStorage }: ConsensusNode): Promise<Store> {
  const keys = await asyncStorage.keys();
  const values = await Promise.all(keys.map(async (key) => [key, await asyncStorage.get(key)]));
  return {
    stored: Object.fromEntries(values),
    save: (change) => asyncStorage.set(...Object.entries(change)[0]!),
  };
}

/**
 * Stores the vote and a log of commands as lines, such as `vote 3 n1;` and `7 3 command=c12;` for the
 * entry 7 of term 3. An entry replaces those from its index on. A power loss may tear the last write.
 */
export async function openFile({ host }: ConsensusNode, keepsTornTail: boolean): Promise<Store> {
  const fs = await host.import<typeof import("node:fs/promises")>("node:fs/promises");
  const file = await fs.open("/wal", "a+");
  await (await fs.open("/", "r")).sync();

  const [text = ""] = (await file.readFile("utf8")).split("\0");
  const kept = keepsTornTail ? text : text.slice(0, text.lastIndexOf("\n") + 1);
  await file.truncate(kept.length);
  await file.appendFile("\n");
  await file.sync();

  let log: readonly Entry[] = [];
  const stored: Partial<Stored> = {};
  for (const line of kept.split("\n")) {
    const vote = /^vote (\d+) (\w*);/.exec(line);
    const entry = /^(\d+) (\d+) (?:command=(\w+);)?/.exec(line);
    if (vote !== null) stored.vote = { term: Number(vote[1]), votedFor: vote[2] || null };
    if (entry === null) continue;
    const index = Number(entry[1]);
    log = [...log.slice(0, index - 1), { index, term: Number(entry[2]), command: entry[3] }];
  }

  return {
    stored: { ...stored, log },
    async save({ vote, log: next = log }) {
      const lines = next
        .filter((entry, at) => entry !== log[at])
        .map(({ index, term, command = "" }) => `${index} ${term} command=${command};\n`);
      log = next;
      await file.appendFile(vote ? `vote ${vote.term} ${vote.votedFor ?? ""};\n` : lines.join(""));
      await file.sync();
    },
  };
}
