/** Reads all that requests can change as rows: PostgreSQL, Redis, and calls of outside services. */
import { unknownName } from "../../base/names.ts";
import { serviceLogOf } from "../app/service.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { snapshotRedis } from "../redis/real/snapshot.ts";
import type { RealHost } from "../servers/host.ts";
import { callRowsOf } from "./calls.ts";
import { type FlatRow, flattenRows, isPartOf } from "./cells.ts";
import { redisRowsOf } from "./redis-rows.ts";
import { mergeContents, type TableContents, TableReader } from "./tables.ts";

export interface ComparedServers {
  readonly databases: readonly RealHost[];
  readonly redisServers: readonly RealHost[];
}

export class StateReader {
  /** The key columns at the latest reading. */
  keys: TableContents["keys"] = new Map();
  readonly #tables: readonly TableReader[];
  readonly #redisServers: readonly RealHost[];
  readonly #ignore: readonly string[];
  readonly #requests: readonly string[];

  /** @param requests the names of the requests, whose replies `ignore` may name. */
  constructor(servers: ComparedServers, ignore: readonly string[], requests: readonly string[]) {
    const { databases, redisServers } = servers;
    this.#tables = databases.map((host) => new TableReader(host, databases.length > 1));
    this.#redisServers = redisServers;
    this.#ignore = ignore;
    this.#requests = requests;
  }

  /** Reads all rows in one step of `process`. Returns null if a session's lock blocks the read. */
  async read(process: Incarnation): Promise<readonly FlatRow[] | null> {
    const ignore = this.#ignore;
    const parts: (TableContents | null)[] = [];
    const external = [callRowsOf(serviceLogOf(process.run).calls, ignore)];
    for (const reader of this.#tables)
      reader.host.observe(async () => void parts.push(await reader.read()));
    for (const host of this.#redisServers)
      host.observe(async () => {
        external.push(redisRowsOf(host.name, await snapshotRedis(host), ignore));
      });

    // The run takes its next step only once the servers have answered.
    await new Promise<void>((run) => {
      const label = () => "read the tables";
      process.schedule(0, { kind: "immediate", phase: "check", label, run });
    });
    if (!parts.every((part) => part !== null)) return null;

    const contents = mergeContents(parts);
    this.#assertIgnoredExist(process, contents);
    this.keys = contents.keys;
    return [...flattenRows(contents.rows, ignore), ...external.flat()];
  }

  #assertIgnoredExist(process: Incarnation, { rows, columns }: TableContents): void {
    const hosts = [
      ...this.#redisServers.map(({ name }) => name),
      ...serviceLogOf(process.run).hostnames,
    ];
    const replies = this.#requests.flatMap((name) =>
      ["body", "location", "etag"].map((part) => `${name}.${part}`),
    );
    const known = [...columns, ...hosts, ...replies];
    for (const name of this.#ignore)
      if (!known.some((column) => isPartOf(column, name) || isPartOf(name, column)))
        process.refuse(
          `ignore: ${unknownName("name", name, [...rows.keys(), ...columns, ...hosts])}`,
        );
  }
}
