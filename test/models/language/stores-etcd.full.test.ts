/** Random scripts of writes, transactions, listings and watches give the same replies as etcd. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { freePorts, sandbox } from "../../../examples/servers/local.ts";
import {
  atQuiescence,
  become,
  int,
  Schema as S,
  type Send,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { decoderOf } from "../../../models/language/schema-codec.ts";

const server = sandbox("SIGKILL");
let url = "";

beforeAll(async () => {
  const [client, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  url = client!;
  server.start("etcd", [
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
    "--unsafe-no-fsync",
  ]);
  await server.until(async () => (await fetch(`${url}/health`)).ok);
});
afterAll(server.stop);

// ── etcd, through its JSON gateway ──────────────────────────────────────────────────────────────

const Int64 = S.transform(S.String, S.Int, { decode: Number, encode: String });
const Pair = S.Struct({
  key: S.String,
  value: S.optional(S.String),
  mod_revision: Int64,
});
const Range = S.Struct({ kvs: S.optional(S.Array(Pair)) });
const Answer = S.Struct({
  ...Range.fields,
  header: S.Struct({ revision: Int64 }),
  succeeded: S.optional(S.Boolean),
  responses: S.optional(S.Array(S.Struct({ response_range: S.optional(Range) }))),
});
const Events = S.Struct({
  result: S.Struct({ events: S.optional(S.Array(S.Struct({ kv: Pair }))) }),
});

const post = (path: string, body: object) =>
  fetch(`${url}/v3/${path}`, { method: "POST", body: JSON.stringify(body) });
const call = async (path: string, body: object) =>
  decoderOf(Answer)(await (await post(path, body)).json());
const rangeOf = (prefix: string) => ({ key: btoa(prefix), range_end: btoa(`${prefix}~`) });
const pairText = ({ key, value, mod_revision }: typeof Pair.Type): string =>
  `${atob(key)}=${value === undefined ? "-" : atob(value)}@${mod_revision}`;

/** Returns the events after a revision, up to and including the write of the key `last`. */
const eventsAfter = async (revision: number, prefix: string, last: string) => {
  const start = { create_request: { ...rangeOf(prefix), start_revision: revision + 1 } };
  const { body } = await post("watch", start);
  let text = "";
  for await (const chunk of body!) {
    text += Buffer.from(chunk).toString();
    if (text.includes(btoa(last)) && text.endsWith("\n")) break;
  }
  const answers = text
    .trim()
    .split("\n")
    .map((line) => decoderOf(Events)(JSON.parse(line)));
  return answers.flatMap(({ result }) => result.events ?? []).map(({ kv }) => pairText(kv));
};

// ── The same script, for etcd and for the model ─────────────────────────────────────────────────

const KEYS = ["a/1", "a/2", "b/1"];
const END = "a/end";
const lines = S.Array(S.String);
const { model, observe, stores } = vocabulary({
  parameters: S.Struct({}),
  stores: { db: { key: S.String, value: int(0, 9), history: 999 } },
  roles: { client: { state: S.Struct({ replies: lines, events: lines }) } },
});
const { db } = stores;

/** Runs a random transaction or listing on etcd. Returns it for the model, with etcd's reply. */
const stepOnEtcd = async (below: (limit: number) => number): Promise<readonly [Send, string]> => {
  if (below(5) === 0) {
    const prefix = ["a/", "b", "a/2"][below(3)]!;
    const { header, kvs = [] } = await call("kv/range", rangeOf(prefix));
    return [db.list(prefix), `Listed ${header.revision} ${kvs.map(pairText).join()}`];
  }

  const [tested, value] = [KEYS[below(3)]!, below(2)];
  const { kvs: [current] = [] } = await call("kv/range", { key: btoa(tested) });
  const version = (current?.mod_revision ?? 2) - below(2);
  const [condition, compare] = (
    [
      [{ version }, { target: "MOD", mod_revision: version }],
      [{ value }, { target: "VALUE", value: btoa(`${value}`) }],
      [{ absent: true }, { target: "CREATE", create_revision: 0 }],
      [{ absent: false }, { target: "CREATE", result: "GREATER", create_revision: 0 }],
    ] as const
  )[below(4)]!;

  const fates = KEYS.map(() => below(3));
  const put = KEYS.filter((_, at) => fates[at] === 0).map((key) => [key, below(2)] as const);
  const deleted = KEYS.filter((_, at) => fates[at] === 1);
  const reads = KEYS.map((key) => ({ request_range: { key: btoa(key) } }));
  const {
    header,
    succeeded,
    responses = [],
  } = await call("kv/txn", {
    compare: [{ key: btoa(tested), ...compare }],
    success: [
      ...put.map(([key, one]) => ({ request_put: { key: btoa(key), value: btoa(`${one}`) } })),
      ...deleted.map((key) => ({ request_delete_range: { key: btoa(key) } })),
      ...reads,
    ],
    failure: reads,
  });
  const shown = responses.flatMap(({ response_range }) => response_range?.kvs ?? []).map(pairText);
  return [
    db.transact({ if: [{ key: tested, ...condition }], put, delete: deleted, read: KEYS }),
    `${succeeded ? "Committed" : "Aborted"} ${header.revision} ${shown.join()}`,
  ];
};

interface Snapshot {
  readonly values: ReadonlyMap<string, number>;
  readonly versions: ReadonlyMap<string, number>;
  readonly revision: number;
}

/** Runs a script and then a watch in the model. Returns the replies and the events. */
const runModel = async (script: readonly Send[], watch: Send) => {
  type Client = { readonly replies: readonly string[]; readonly events: readonly string[] };
  const noting =
    (name: string) =>
    (node: Client, { values, versions, revision }: Snapshot) => {
      const shown = [...values].map(([key, value]) => `${key}=${value}@${versions.get(key)}`);
      const replies = [...node.replies, `${name} ${revision} ${shown.toSorted().join()}`];
      return become({ ...node, replies }, script[replies.length] ?? watch);
    };
  const ends: unknown[] = [];
  const clients = observe({ client: ({ replies, events }) => ({ replies, events }) });
  await check(
    model({
      name: "script",
      source: "a test",
      population: () => ({ client: 1 }),
      initial: { client: () => [become({ replies: [], events: [] }, script[0]!)] },
      rules: {
        client: {
          DbListed: noting("Listed"),
          DbCommitted: noting("Committed"),
          DbAborted: noting("Aborted"),
          DbChanged: (node, { changes, revision }) => {
            const texts = changes.map(({ key, value }) => `${key}=${value ?? "-"}@${revision}`);
            return become({ ...node, events: [...node.events, ...texts] });
          },
        },
      },
      properties: { collects: atQuiescence(clients, ({ client }) => ends.push(client[0]) > 0) },
      scenarios: { only: { parameters: {}, caps: { events: Infinity } } },
    }),
  );
  return ends[0];
};

it("lists, watches and runs transactions as etcd does, revision by revision", async () => {
  let seed = 1;
  const below = (limit: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % limit;
  };
  const steps: (readonly [Send, string])[] = [];
  while (steps.length < 80) steps.push(await stepOnEtcd(below));
  const { header } = await call("kv/put", { key: btoa(END), value: btoa("0") });
  steps.push([db.transact({ put: [[END, 0]] }), `Committed ${header.revision} `]);

  const events = await eventsAfter(5, "a/", END);
  const replies = steps.map(([, reply]) => reply);
  expect(new Set(replies.map((reply) => reply.split(" ")[0])).size).toBe(3);
  expect(events.filter((event) => event.includes("=-"))).not.toEqual([]);

  const script = steps.map(([send]) => send);
  expect(await runModel(script, db.watch({ prefix: "a/", after: 5 }))).toEqual({ replies, events });
});
