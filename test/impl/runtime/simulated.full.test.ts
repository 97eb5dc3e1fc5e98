/** The runtime in the simulator, which has power losses and a clock that tests may rely on. */
import { expect, test } from "vitest";
import { type Host, simulate, world, type WorldReport } from "../../../checks/sim.ts";
import * as Runtime from "../../../impl/runtime.ts";
import { runs } from "../../support/tiers.ts";
import { inHost } from "../../support/worlds.ts";
import { recordingLogger } from "./fixtures.ts";
import type * as Toys from "./toy.ts";

type Options = Partial<Runtime.NodeOptions<Toys.ToyTypes, Toys.Toy>>;

const { config, privateKeys } = Runtime.createCluster({
  protocol: "toy",
  nodes: ["a", "b"].map((host) => ({ host, peerPort: 7000, httpPort: 8000 })),
});

const start = async (host: Host, optionsOf: (disk: Runtime.Disk) => Options = () => ({})) => {
  const load = (path: string) => host.import(new URL(path, import.meta.url).href);
  const runtime = (await load("../../../impl/runtime.ts")) as typeof Runtime;
  const { toy } = (await load("./toy.ts")) as typeof Toys;
  const self = host.name === "a" ? 0 : 1;
  const options = {
    protocol: toy,
    config,
    self,
    folder: "/data/node",
    ...optionsOf(runtime.nodeDisk),
  };
  if (!runtime.isDataFolder(options.folder))
    await runtime.createDataFolder({ ...options, privateKey: privateKeys[self]! });
  return { runtime, node: await runtime.startNode(options) };
};

const summaryOf = ({ verdict, property, schedule, problem, vacuity }: WorldReport): string =>
  [verdict, property, schedule?.token, problem?.message, ...vacuity].join(" ");

/** Counts to 12 in its log, through new segments and compactions, and restarts after a failure. */
const counter = (diskOf = (disk: Runtime.Disk) => disk) =>
  world((w) => {
    let [acknowledged, isIntact] = [0, true];
    const count = async (host: Host): Promise<unknown> => {
      const { node } = await start(host, (disk) => ({ disk: diskOf(disk), segmentBytes: 1500 }));
      const records = [...node.core.boot.records];
      const recordOf = (at: number) => String(at).padEnd(600, ".");
      isIntact &&= records.length >= acknowledged && records.every((r, at) => r === recordOf(at));
      acknowledged = records.length;
      while (records.length < 12) {
        records.push(recordOf(records.length));
        const checkpoint = records.length % 5 === 0 ? [...records] : undefined;
        const { outcome } = await node.request({ records: records.slice(-1), checkpoint });
        if (outcome !== "done") throw (await node.stopped)!;
        acknowledged = records.length;
      }
      return node.stop();
    };
    w.host("a", async (host) => {
      for (let starts = 0; starts < 3; starts++)
        await count(host).catch((error: Error) => {
          if (!/EIO|ENOSPC/.test(error.message)) throw error;
        });
    });
    w.always("what was acknowledged or recovered remains", () => isIntact);
    w.eventually("it finishes", () => acknowledged === 12);
  });

test("the log survives crashes, power losses and disk errors", async () => {
  const faults = { crash: 1, powerLoss: 2, diskError: 1 };
  // The counter does not retry a request that times out.
  const report = await simulate(counter(), {
    faults,
    delays: [5, 40],
    runs: runs({ usual: 300, nightly: 20_000 }),
  });
  expect(summaryOf(report)).toMatch(/^nothing-found|^holds/);
});

test("that search notices a disk that does not sync its folder", async () => {
  const forgetful = counter((disk) => ({ ...disk, syncFolder: async () => {} }));
  expect((await simulate(forgetful, { faults: { powerLoss: 1 } })).verdict).toBe("violated");
});

test("a link delivers a prefix of its messages, and comes back after a silent cut", async () => {
  const pair = world((w) => {
    let [inputs, lines]: [string[], string[]] = [[], []];
    w.host("a", async (host) => {
      const { logger, logged } = recordingLogger();
      const { node } = await start(host, () => ({ logger, linkTimeout: 400 }));
      inputs = node.core.inputs;
      setInterval(() => (lines = logged("link-down")), 500);
    });
    w.host("b", async (host) => {
      const { node } = await start(host, () => ({ linkTimeout: 400 }));
      for (let [links, sent] = [0, 0]; ; await host.sleep(100)) {
        if (node.core.inputs.length !== links) [links, sent] = [node.core.inputs.length, 0];
        void node.request({ messages: [{ to: [0], text: String(sent++) }] });
      }
    });
    const before = (input: string) => (input === "1: 0" ? "1 up" : `1: ${+input.slice(3) - 1}`);
    w.always("no gap", () =>
      inputs.every((input, at) => !input.includes(":") || inputs[at - 1] === before(input)),
    );
    w.eventually("messages arrive", () => inputs.at(-1)?.includes(":") === true);
    w.sometimes("a cut is noticed", () => lines.some((line) => line.endsWith("is silent")));
  });
  const faults = { partition: 1, oneWay: 1, crash: 1 };
  const options = {
    faults,
    duration: 1200,
    outages: [700],
    runs: runs({ usual: 60, nightly: 5000 }),
  };
  expect(summaryOf(await simulate(pair, options))).toMatch(/^nothing-found|^holds/);
});

test("keep-alives hold an idle link", async () => {
  const idle = world((w) => {
    const inputs: string[][] = [];
    for (const name of ["a", "b"])
      w.host(name, async (host) => void inputs.push((await start(host)).node.core.inputs));
    w.always("no link goes down", () => inputs.every(({ length }) => length <= 1));
    w.eventually("it is up", () => inputs.flat().length === 2);
  });
  const report = await simulate(idle, { replay: "1", duration: 20_000 });
  expect(summaryOf(report)).toMatch(/^nothing-found|^holds/);
});

test("syncs start to block only after eight fast ones in a row", async () => {
  const kinds = await inHost(async (host) => {
    let [log, delay] = ["", 0];
    const { node } = await start(host, (disk) => ({
      disk: {
        ...disk,
        open: (path) => {
          const file = disk.open(path);
          const sync = async () => {
            log += "p";
            await host.sleep(delay).then(() => file.sync());
          };
          return { ...file, sync, syncBlocking: () => ((log += "b"), file.syncBlocking()) };
        },
      },
    }));
    log = "";
    for (delay of [1, 1, 100, ...Array<number>(10).fill(1)]) await node.request({ records: ["a"] });
    return log;
  });
  expect(kinds).toBe(`ppp${"p".repeat(8)}bb`);
});

test("HTTP is served", async () => {
  const status = await inHost(async (host) => {
    const { runtime, node } = await start(host);
    const { url } = await runtime.serveHttp(node);
    return (await fetch(`${url}/status`)).json();
  });
  expect(status).toMatchObject({ node: 0, incarnation: 1 });
});
