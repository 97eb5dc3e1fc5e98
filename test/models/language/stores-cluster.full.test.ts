/**
 * What a client sees of three real members of etcd, after a compaction, with a lease, or on a member
 * that lags, the model allows too: with the fault that stands for it, and not without.
 */
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { startEtcd } from "../../../examples/servers/start-etcd.ts";
import { db, endsOf } from "./store-scripts.ts";

let etcd: Awaited<ReturnType<typeof startEtcd>>;
let leader = 0;

interface Answer {
  readonly header: { readonly revision: string; readonly member_id: string };
  readonly leader?: string;
  readonly ID?: string;
  readonly succeeded?: boolean;
  readonly message?: string;
}

interface WatchAnswer {
  readonly canceled?: boolean;
  readonly events?: readonly { readonly kv: { readonly value?: string } }[];
}

const encoded = (name: string, value: unknown) =>
  name === "key" || name === "value" ? btoa(String(value)) : value;
const post = (member: number, path: string, body: object) =>
  fetch(`${etcd.urls[member]}/v3/${path}`, { method: "POST", body: JSON.stringify(body, encoded) });
const call = async (path: string, body: object, member = leader) =>
  (await (await post(member, path, body)).json()) as Answer;
const put = async (key: string, value: number, lease?: string): Promise<number> =>
  Number((await call("kv/put", { key, value, lease })).header.revision);
const judge = async (compare: object, member = leader): Promise<string> =>
  (await call("kv/txn", { compare: [compare] }, member)).succeeded ? "committed[]" : "aborted[]";

/** Opens a watch. Returns a function that waits for its first events, in the words of `endsOf`. */
const watch = async (key: string, after?: number, member = leader) => {
  const { body } = await post(member, "watch", {
    create_request: { key, start_revision: after && after + 1 },
  });
  const reader = body!.getReader();
  onTestFinished(() => reader.cancel());
  let text = "";
  const read = async () => (text += Buffer.from((await reader.read()).value).toString());
  const seen = (): readonly string[] =>
    text
      .split("\n")
      .slice(0, -1)
      .flatMap((line) => {
        const { canceled, events = [] }: WatchAnswer = JSON.parse(line).result;
        return canceled
          ? ["broken"]
          : events.map(({ kv }) => `${key}=${kv.value ? atob(kv.value) : "-"}`);
      });

  while (!text.includes("created")) await read();
  return async (count: number): Promise<string> => {
    while (seen().length < count) await read();
    return seen().join("; ");
  };
};

/** What a client can see in the model, apart from the replies to its writes. */
const modelled = async (reader: Parameters<typeof endsOf>[0]["reader"], faults = {}) =>
  (await endsOf({ reader }, { faults })).map((end) =>
    end
      .split("; ")
      .filter((item) => item !== "write written")
      .join("; "),
  );
const writesOf = (key: string) => [1, 2, 3].map((value) => db.write(key, value));

beforeAll(async () => {
  // Neither a slow machine nor the member that lags should start an election.
  vi.stubEnv("ETCD_ELECTION_TIMEOUT", "5000");
  vi.stubEnv("ETCD_PRE_VOTE", "true");
  etcd = await startEtcd().finally(vi.unstubAllEnvs);
  const statuses = await Promise.all([0, 1, 2].map((at) => call("maintenance/status", {}, at)));
  leader = statuses.findIndex((status) => status.leader === status.header.member_id);
});
afterAll(() => etcd.stop());

it("a compaction breaks every later watch from before it, and no other", async () => {
  const first = await put("a", 1);
  const second = await put("a", 2);
  await call("kv/compaction", { revision: await put("a", 3), physical: true });
  const seen: string[] = [];
  for (const after of [first, first, second]) seen.push(await (await watch("a", after))(1));

  const script = [...writesOf("a"), [2, 2, 3].map((after) => db.watch({ after }))];
  expect(seen.join("; ")).toBe("broken; broken; a=3");
  expect(await modelled(script, { brokenWatch: 1 })).toContain(seen.join("; "));
  expect(await modelled(script)).not.toContain(seen.join("; "));
});

it("a keep-alive is like a condition on the key's version, and a lease ends as a deletion", async () => {
  const { ID } = await call("lease/grant", { TTL: 3600 });
  const events = await watch("lock");
  const isHeld = { key: "lock", target: "MOD", mod_revision: await put("lock", 1, ID) };
  await call("lease/keepalive", { ID });
  const before = await judge(isHeld);
  await call("lease/revoke", { ID });
  const seen = [before, await judge(isHeld), await events(2)].join("; ");

  const keepAlive = db.transact({ if: [{ key: "lock", version: 2 }] });
  const script = (expires: boolean) => [
    db.watch(),
    db.write("lock", 1, { expires }),
    keepAlive,
    keepAlive,
  ];
  expect(seen).toBe("committed[]; aborted[]; lock=1; lock=-");
  expect(await modelled(script(true))).toContain(seen);
  expect(await modelled(script(false))).not.toContain(seen);
  expect((await call("kv/put", { key: "lock", value: 2, lease: ID })).message).toMatch(
    /lease not found/,
  );
});

it("a lagging member confirms an old value, and starts a watch in the past", async () => {
  const lagging = (leader + 1) % 3;
  await put("b", 1);
  await call("kv/range", { key: "b" }, lagging);
  const partition = etcd.isolate(lagging);
  await put("b", 2);
  await put("b", 3);
  const answer = await judge({ key: "b", target: "VALUE", value: 1 }, lagging);
  const events = await watch("b", undefined, lagging);
  partition.heal();
  const seen = `${answer}; ${await events(2)}`;

  const script = [...writesOf("b"), db.transact({ if: [{ key: "b", value: 1 }] }), db.watch()];
  expect(seen).toBe("committed[]; b=2; b=3");
  expect(await modelled(script, { staleRead: 2 })).toContain(seen);
  expect(await modelled(script)).toEqual(["aborted[]"]);
});
