/** The key-value store in the simulator: the runtime as it ships, on TCP, HTTP and disks. */
import { join } from "node:path";
import { explainedBy, type Host, world, type WorldBuilder } from "../../../checks/sim.ts";
import type { LogView } from "../../../impl/consensus/replicated-log.ts";
import type { Event, Protocol } from "../../../impl/core.ts";
import * as Runtime from "../../../impl/runtime.ts";
import { keyValueApi } from "../../../impl/services/key-value-api.ts";
import { keyValueStore } from "../../../impl/services/key-value.ts";
import type { ServiceTypes, StateMachine } from "../../../impl/services/state-machine.ts";
import { traced } from "../../../impl/trace.ts";
import { root } from "../../cli/strategos.ts";

interface Keys {
  readonly cluster: string;
  readonly privateKey: string;
  readonly publicKeys: readonly string[];
}

export interface Store {
  readonly name: string;
  /** The protocol is pure, so hosts share its modules. Loading schemas in each life is slow. */
  readonly protocol: (machine: () => StateMachine, keys: Keys) => Protocol<ServiceTypes>;
  readonly founders: number;
  /** With spare nodes, an operator keeps changing the members and the leader. */
  readonly spares?: number;
  /** Puts all nodes on one power supply. */
  readonly sharesPower?: boolean;
  /** The model that must explain the traces of the nodes, and its options. */
  readonly model?: Parameters<typeof explainedBy>;
  /** The folder of the runtime's `runtime.ts`. */
  readonly impl?: string;
}

const KEYS = ["x", "y"];
const CLIENTS = ["client1", "client2"];
const CALLS = 12;
const SYNC_MS = 8;
const FINAL_ATTEMPTS_MAX = 200;

export const storeWorld = (store: Store) => {
  const { name, founders, spares = 0, sharesPower = false } = store;
  const hosts = Array.from({ length: founders + spares }, (_, node) => `node${node}`);
  const { config, privateKeys } = Runtime.createCluster({
    protocol: name,
    cluster: "simulated",
    founders: [...hosts.keys()].slice(0, founders),
    nodes: hosts.map((host) => ({ host, peerPort: 7000, httpPort: 80 })),
  });
  const publicKeys = config.nodes.map(({ publicKey }) => publicKey);

  const serve = async (host: Host, self: number, seen: Observer): Promise<void> => {
    const runtime = await host.import<typeof Runtime>(
      join(store.impl ?? join(root, "impl"), "runtime.ts"),
    );
    const keys = { cluster: config.cluster, privateKey: privateKeys[self]!, publicKeys };
    const disk = slowed(runtime.nodeDisk, host);
    const options = { config, self, folder: `/data/${self}` };
    if (!runtime.isDataFolder(options.folder))
      await runtime.createDataFolder({ ...options, ...keys });
    const protocol = store.protocol(() => seen.machine(), keys);
    const node: Runtime.RunningNode<ServiceTypes> = await runtime.startNode({
      ...options,
      disk,
      protocol: store.model ? traced(protocol, (line) => process.stderr.write(line)) : protocol,
      sync: "pool",
      segmentBytes: 1_000,
      linkTimeout: 800,
      onEvent: (event) => seen.event(event, node.core.view() as LogView),
    });
    await runtime.serveHttp(node, { api: keyValueApi, host: "0.0.0.0" });
    throw (await node.stopped) ?? new Error("the node has stopped");
  };

  return world(
    (w) => {
      const seen = new Observer(w, spares > 0);
      const shared = sharesPower ? { disk: w.disk({}) } : {};
      for (const [self, host] of hosts.entries())
        w.host(host, shared, (own) => serve(own, self, seen));
      let [finished, isRead] = [0, false];
      for (const client of CLIENTS)
        w.host(client, { start: 400 }, async (host) => {
          for (let call = 0; call < CALLS; call++) {
            await callAtRandom(w, client, `${client}-${call}`, pick(hosts), seen).catch(() => {});
            await host.sleep(Math.random() * 100);
          }
          if (++finished < CLIENTS.length) return;
          for (const key of KEYS) await readFinally(w, host, key, hosts);
          isRead = true;
        });
      if (spares > 0) w.host("operator", { start: 500 }, (host) => operate(host, hosts, founders));
      w.linearizable("the store is linearizable", { object: "store", initial: null });
      if (store.model) w.logs("the model explains the traces", explainedBy(...store.model));
      w.eventually("every key is read at the end", () => isRead);
    },
    {
      faults: {
        crash: { node: 1 },
        powerLoss: { node: 3 },
        partition: { times: 2, sides: hosts.map((host) => [host]) },
        oneWay: { times: 1, sides: hosts.map((host) => [host]) },
        pause: { node: 1 },
        slowDisk: { node: 1 },
      },
      duration: 1_200,
      settle: 60_000,
      delays: [5, 40],
      outages: [150, 700],
    },
  );
};

/** Watches the replicas from inside, which shows a defect before a client can. */
class Observer {
  /** The values of writes that were answered with the outcome `failed`. */
  readonly refused = new Set<string>();
  readonly #applied = new Set<string>();
  readonly #entries = new Map<number, string>();
  readonly #memberships = new Set<string>();
  #isAgreed = true;
  #isRepeated = false;
  #installs = 0;

  constructor(w: WorldBuilder, changesMembers: boolean) {
    w.always("replicas apply the same entries", () => this.#isAgreed);
    w.always("no write is applied twice", () => !this.#isRepeated);
    w.always("no refused write is applied", () =>
      [...this.refused].every((value) => !this.#applied.has(value)),
    );
    w.sometimes("a snapshot is installed", () => this.#installs > 0);
    if (changesMembers) w.sometimes("the members change", () => this.#memberships.size > 1);
  }

  event(event: Exclude<Event, { kind: "answer" }>, { voters }: LogView): void {
    if (voters.length > 0) this.#memberships.add(voters.join());
    if (event.kind === "install") return void (event.index > 0 && this.#installs++);
    const entry = event.commands.join();
    this.#isAgreed &&= (this.#entries.get(event.index) ?? entry) === entry;
    this.#entries.set(event.index, entry);
  }

  machine(): StateMachine {
    const [machine, own] = [keyValueStore(), new Set<string>()];
    return {
      ...machine,
      apply: (command) => {
        const [, value] = JSON.parse(command) as [string, string];
        this.#isRepeated ||= own.has(value);
        for (const values of [own, this.#applied]) values.add(value);
        return machine.apply(command);
      },
    };
  }
}

/** A sync takes time, so that a power loss can fall into it. */
const slowed = (disk: Runtime.Disk, host: Host): Runtime.Disk => ({
  ...disk,
  open: (path) => {
    const file = disk.open(path);
    return { ...file, sync: () => host.sleep(SYNC_MS).then(() => file.sync()) };
  },
});

const pick = <Item>(items: readonly Item[]): Item =>
  items[Math.floor(Math.random() * items.length)]!;

interface Body {
  readonly ok?: true;
  readonly value?: string;
  readonly error?: string;
  readonly outcome?: string;
}

const send = async (method: string, url: string, body?: string): Promise<Body> => {
  const signal = AbortSignal.timeout(1_000);
  return (await fetch(url, { method, signal, body: body ?? null })).json() as Promise<Body>;
};

const read = (w: WorldBuilder, client: string, node: string, key: string) =>
  w.record(client, { do: "get", key }, async () => {
    const { value, error } = await send("GET", `http://${node}/kv/${key}`);
    if (value === undefined && error !== "no-such-key") throw new Error(error);
    return value ?? null;
  });

const callAtRandom = async (
  w: WorldBuilder,
  client: string,
  value: string,
  node: string,
  seen: Observer,
): Promise<unknown> => {
  const key = pick(KEYS);
  const write = async (method: string, body: string): Promise<boolean> => {
    const { ok, error, outcome } = await send(method, `http://${node}/kv/${key}`, body);
    if (ok || error === "precondition-failed" || error === "no-such-key") return ok === true;
    if (outcome === "failed") seen.refused.add(value);
    throw new Error(error);
  };
  if (Math.random() < 0.5)
    return w.record(
      client,
      { do: "put", key, value },
      async () => void (await write("PUT", value)),
    );
  const from = await read(w, client, node, key);
  return w.record(client, { do: "compare-and-set", key, from, to: value }, () =>
    write("POST", JSON.stringify({ from, to: value })),
  );
};

const readFinally = async (w: WorldBuilder, host: Host, key: string, nodes: readonly string[]) => {
  for (let attempt = 0; attempt < FINAL_ATTEMPTS_MAX; attempt++) {
    try {
      return await read(w, host.name, pick(nodes), key);
    } catch {
      await host.sleep(100);
    }
  }
  throw new Error(`${key} cannot be read`);
};

/** Sends each request to all nodes, of which the leader takes it. */
const operate = async (host: Host, nodes: readonly string[], size: number): Promise<void> => {
  const ask = (path: string, body: object) =>
    Promise.allSettled(
      nodes.map((node) => send("PUT", `http://${node}/${path}`, JSON.stringify(body))),
    );
  for (let change = 0; change < 3; change++) {
    const order = [...nodes.keys()].map((node) => [Math.random(), node] as const);
    const shuffled = order.toSorted(([a], [b]) => a - b).map(([, node]) => node);
    const [voters, rest] = [shuffled.slice(0, size), shuffled.slice(size)];
    await ask("members", { voters, learners: Math.random() < 0.5 ? rest : [] });
    if (Math.random() < 0.3) await ask("leader", { leader: voters[0] });
    await host.sleep(Math.random() * 300);
  }
};
