/** The interface through which an application's migrations add to the initial state of a database. */
import type { DatabaseServer } from "./cluster.ts";

/** A scratch database that has loaded the world's schema, and whose state is not yet saved. */
export interface MigrationTarget {
  readonly server: DatabaseServer;
  /** Runs a script as a part of the schema. */
  readonly load: (script: string) => Promise<void>;
  /**
   * Notes one statement as a part of the schema, and returns the SQL to send in its place.
   * @throws if it has effects outside the scratch database.
   */
  readonly translate: (statement: string) => Promise<string>;
  /**
   * Adds an assumption to the verdict for each value that may be a relative time, such as `today`.
   * `text` says where the values occur.
   */
  readonly nameTimes: (values: readonly string[], text: string) => void;
}

/** It is called whenever the database is created, and must have the same effect each time. */
export type Migration = (target: MigrationTarget) => Promise<void>;
