/**
 * Session guarantees as model properties: a client never sees data older than what it has itself
 * read or written, regardless of what other clients see.
 */
import { expectClient, expectSchema, refuse } from "./arguments.ts";
import { testedBy, withEvent } from "./client-events.ts";
import { put } from "./collections.ts";
import type { Property } from "./protocol-rules.ts";
import { NodeId } from "./protocol-values.ts";
import { Schema as S } from "./schema.ts";

/** Per guarantee: a client's `of` operation is never older than its earlier `after` operation. */
const GUARANTEES = {
  "read-your-writes": { of: "read", after: "write" },
  "monotonic-reads": { of: "read", after: "read" },
  "monotonic-writes": { of: "write", after: "write" },
  "writes-follow-reads": { of: "write", after: "read" },
} as const;

interface Versions {
  /** For each client, the oldest data version that the session guarantee allows from now on. */
  readonly latest: ReadonlyMap<NodeId, number>;
  /** The first violation: a version that was too old, and the minimum that was allowed. */
  readonly outdated: {
    readonly client: NodeId;
    readonly version: number;
    readonly expected: number;
  } | null;
}

/**
 * The result of `session`: the functions that record clients' reads and writes, the schema of that
 * record, and the property that checks it.
 * @category Consistency
 */
export interface Session {
  /** The schema of the history variable, for the vocabulary's `history`. */
  readonly history: S.Struct<{ [F in keyof Versions]: S.Schema<Versions[F], unknown> }>;
  /**
   * The value of the history variable before any read or write, for the model's `history.initial`.
   */
  readonly initial: Versions;
  /**
   * Records that a client has read the value with this version.
   *
   * @example
   * ```ts
   * import { int, NodeId, session } from "strategos/model";
   *
   * declare const client: NodeId;
   * const versions = session("monotonic-reads", int(0, 3));
   * const history = versions.read(versions.initial, client, 2);
   * versions.read(history, client, 1).outdated; // => { client, version: 1, expected: 2 }
   * ```
   */
  readonly read: <H extends Versions>(history: H, client: NodeId, version: number) => H;
  /**
   * Records that a client's write was acknowledged with this version.
   *
   * @example
   * ```ts
   * import { int, NodeId, session } from "strategos/model";
   *
   * declare const client: NodeId;
   * const versions = session("read-your-writes", int(0, 3));
   * const history = versions.wrote(versions.initial, client, 2);
   * versions.read(history, client, 1).outdated; // => { client, version: 1, expected: 2 }
   * ```
   */
  readonly wrote: <H extends Versions>(history: H, client: NodeId, version: number) => H;
  /** The invariant that no recorded version is older than the guarantee allows. */
  readonly property: Property;
}

/**
 * Creates a check of a session guarantee, such as that a client never reads data older than its own
 * last write. Later writes have greater versions, such as the index of an entry in a log.
 *
 * @example
 * ```ts
 * import { int, Schema as S, session, vocabulary } from "strategos/model";
 *
 * const versions = session("read-your-writes", int(0, 3));
 * const { model } = vocabulary({
 *   history: versions.history,
 *   roles: { client: { state: S.Struct({}), requests: { Read: {}, Write: {} } } },
 * });
 * const properties = { "reads-own-writes": versions.property };
 * ```
 * @category Consistency
 */
export const session = <I>(
  guarantee: keyof typeof GUARANTEES,
  version: S.Schema<number, I>,
): Session => {
  const call = 'session("read-your-writes", int(0, 3))';
  if (!Object.hasOwn(GUARANTEES, guarantee))
    refuse(`one of ${Object.keys(GUARANTEES).join(", ")}`, call);
  expectSchema(version, call);
  const { of, after } = GUARANTEES[guarantee];
  const recorder =
    (act: "read" | "write", usage: string) =>
    <H extends Versions>(history: H, client: NodeId, version: number): H => {
      expectClient(history, "latest", client, usage);
      if (typeof version !== "number") refuse("a number as the version", usage);
      const expected = history.latest.get(client) ?? version;
      const event = { client, event: act, version };
      if (act === of && version < expected && history.outdated === null) {
        const outdated = { client, version, expected };
        return withEvent({ ...history, outdated }, { ...event, expected });
      }
      const latest = put(history.latest, client, Math.max(version, expected));
      return withEvent(act === after ? { ...history, latest } : history, event);
    };
  const Outdated = S.Struct({ client: NodeId, version, expected: version });
  return {
    history: S.Struct({
      latest: S.ReadonlyMap({ key: NodeId, value: version }).annotations({
        documentation: "for each client, the minimum version that the guarantee allows",
      }),
      outdated: S.NullOr(Outdated).annotations({
        documentation: "the first version that was too old, or `null`",
      }),
    }),
    initial: { latest: new Map(), outdated: null },
    read: recorder("read", "read(history, client, version)"),
    wrote: recorder("write", "wrote(history, client, version)"),
    property: testedBy(
      { of, after },
      {
        kind: "always",
        observation: { history: ({ outdated }: Versions) => outdated },
        holds: ({ history }: { readonly history: unknown }) => history === null,
      },
    ),
  };
};
