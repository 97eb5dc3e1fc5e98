/** A real NATS server on the loopback interface, with workers and coordinators as processes. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { delimiter, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { jetstreamManager, type JetStreamManager } from "@nats-io/jetstream";
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { test } from "vitest";
import { main, temporaryFolder, write } from "../../cli/strategos.ts";
import { ended, start, TEST_TIMEOUT_MS, type Ended } from "../../support/processes.ts";

export const until = async (holds: () => unknown): Promise<void> => {
  for (const end = Date.now() + TEST_TIMEOUT_MS; !(await holds()); await sleep(150))
    if (Date.now() > end) throw new Error(`never true: ${String(holds)}`);
};

export interface Running {
  readonly ended: Promise<Ended>;
  /** Waits for a text in its output, and fails if it ends without. */
  readonly says: (text: string) => Promise<void>;
  readonly output: () => string;
  readonly signal: (signal: NodeJS.Signals) => void;
  readonly kill: (signal?: NodeJS.Signals) => Promise<Ended>;
}

interface Place {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
  /** Arguments of Node that end with the program to run. */
  readonly program?: readonly string[];
}

export class Farm {
  /** The checkout of all processes that are given no other. */
  readonly folder = temporaryFolder();
  readonly #store = temporaryFolder();
  readonly #all: Running[] = [];
  /** The starts, signals and exits of the processes, and the waits for the server, in order. */
  readonly #events: string[] = [];
  #port = "-1";

  get url(): string {
    return `nats://127.0.0.1:${this.#port}`;
  }

  /** Starts the server on a port of its choice; and later again on that port, with its data. */
  async server(config = "", hasJetStream = true): Promise<Running> {
    const file = write(this.#store, "server.conf", config);
    const storage = hasJetStream ? ["-js", "-sd", this.#store] : [];
    const args = ["-a", "127.0.0.1", "-p", this.#port, "-c", file, ...storage];
    const env = { PATH: `${process.env.PATH}${delimiter}/usr/sbin` };
    const server = this.#start("nats-server", args, { env });
    await server.says("Server is ready");
    this.#port = /client connections on [\d.]+:(\d+)/.exec(server.output())![1]!;
    return server;
  }

  strategos(args: readonly string[], place: Place = {}): Running {
    const { program = [main] } = place;
    return this.#start(process.execPath, [...program, ...args], place);
  }

  coordinator(args: readonly string[], settings = "", place: Place = {}): Running {
    return this.strategos([...args, "--queue", this.url + settings], place);
  }

  worker(args: readonly string[], place: Place = {}): Running {
    const jobs = args.includes("--jobs") ? [] : ["--jobs", "1"];
    return this.strategos(["worker", "--queue", this.url, ...jobs, ...args], place);
  }

  async inspect<T>(
    look: (manager: JetStreamManager, nats: NatsConnection) => Promise<T>,
  ): Promise<T> {
    const nats = await connect({ servers: this.url });
    try {
      return await look(await jetstreamManager(nats), nats);
    } finally {
      await nats.close();
    }
  }

  /** The subjects of the messages in each stream, without the part that names the run. */
  streams(): Promise<readonly (readonly string[])[]> {
    return this.inspect(async ({ streams }) => {
      const names = await streams.names().next();
      const infos = await Promise.all(
        names.map((name) => streams.info(name, { subjects_filter: ">" })),
      );
      return infos.map(({ state }) =>
        Object.keys(state.subjects ?? {}).map((subject) => subject.split(".").slice(2).join(".")),
      );
    });
  }

  async has(subject: string): Promise<void> {
    this.#record(`waiting for ${subject}`);
    await until(async () => (await this.streams()).flat().includes(subject));
    this.#record(`the server has ${subject}`);
  }

  /** The values of `nodes` whose checks of `gated` workers have begun, once for each process. */
  begun(): readonly number[] {
    const file = join(this.folder, "begun");
    return existsSync(file) ? readFileSync(file, "utf8").split("").map(Number) : [];
  }

  release(): void {
    rmSync(join(this.folder, "hold"));
  }

  /** Describes the farm for a failed test: what has happened, what is queued, and all output. */
  async describe(): Promise<string> {
    const queued = await Promise.all([this.streams(), this.#consumers()]).then(
      (state) => JSON.stringify(state),
      String,
    );
    const outputs = this.#all.map(({ output }, index) => `--- process ${index}\n${output()}`);
    return [...this.#events, `queued: ${queued}`, ...outputs].join("\n");
  }

  #consumers(): Promise<readonly object[]> {
    return this.inspect(async ({ streams, consumers }) => {
      const names = await streams.names().next();
      const infos = await Promise.all(names.map((name) => consumers.list(name).next()));
      return infos.flat();
    });
  }

  #record(event: string): void {
    this.#events.push(`${new Date().toISOString()} ${event}`);
  }

  async end(): Promise<void> {
    await Promise.all(this.#all.map((running) => running.kill()));
  }

  #start(command: string, args: readonly string[], { cwd = this.folder, env }: Place): Running {
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("NATS_"));
    const child = start(command, args, { cwd, env: { ...Object.fromEntries(inherited), ...env } });
    const index = this.#all.length;
    const record = (event: string) => this.#record(`process ${index} ${event}`);
    record(`starts: ${command} ${args.join(" ")}`);
    // A process that exits without closing its output has left a child behind.
    child.on("exit", (status, signal) => record(`exits with ${signal ?? status}`));
    child.on("close", () => record("closes its output"));
    const send = (signal: NodeJS.Signals): void => {
      record(`gets ${signal}`);
      child.kill(signal);
    };

    let [output, isOver] = ["", false];
    const end = ended(child).finally(() => (isOver = true));
    for (const stream of [child.stdout, child.stderr])
      stream?.on("data", (text: string) => (output += text));
    const running: Running = {
      ended: end,
      output: () => output,
      says: async (text) => {
        await until(() => isOver || output.includes(text));
        if (!output.includes(text))
          throw new Error(`${command} ended without "${text}": ${output}`);
      },
      signal: send,
      kill: (signal = "SIGKILL") => {
        send(signal);
        return end;
      },
    };
    this.#all.push(running);
    return running;
  }
}

/** A test with a farm, whose processes end with it. */
export const it = test.extend<{ farm: Farm }>({
  farm: async ({ task }, use) => {
    const farm = new Farm();
    await use(farm);
    if (task.result?.state === "fail") console.error(await farm.describe());
    await farm.end();
  },
});

/**
 * Writes `gated.ts`, a model with three checks, of which the second violates its property. In a
 * worker, that one runs `duty`, and then waits while the file `hold` exists.
 */
export const gated = (folder: string, duty = ""): void => {
  write(folder, "limit.ts", "export const LIMIT = Number(process.env.LIMIT ?? 3);");
  write(
    folder,
    "gated.ts",
    `import { appendFileSync, renameSync, writeFileSync } from "node:fs";
import { always, become, int, Schema as S, vocabulary } from "strategos/model";
import { LIMIT } from "./limit.ts";
const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 3), traitors: int(0, 0) }),
  roles: { one: { state: S.Struct({ n: int(0, 1e9) }), requests: { Add: {} } } },
});
// Unlike a read, renaming does not make the file an input of the model.
const exists = (name) => { try { return renameSync(name, name) ?? true; } catch { return false; } };
const begun = new Set();
let most = LIMIT;
const begin = (nodes) => {
  if (!process.argv[1].endsWith("worker.js") || begun.has(nodes)) return;
  begun.add(nodes);
  appendFileSync("begun", String(nodes));
  if (nodes !== 2) return;
  ${duty}
  while (exists("hold")) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
};
const Add = ({ n }, _, { parameters: { nodes } }) => {
  begin(nodes);
  return n < (nodes === 2 ? most : LIMIT) ? become({ n: n + 1 }) : null;
};
const seen = observe({ one: ({ n }, { parameters }) => [parameters.nodes, n] });
const scenarioOf = (nodes) => ({ parameters: { nodes, traitors: 0 }, accepts: ["always-true"] });
export default model({
  name: "gated", source: process.noDeprecation ? "another" : "none", traitors: "traitors",
  population: () => ({ one: 1 }),
  initial: { one: () => [become({ n: 0 })] },
  rules: { one: rules.one({ Add }) },
  properties: { low: always(seen, ({ one: [[nodes, n]] }) => nodes !== 2 || n !== most) },
  scenarios: { first: scenarioOf(1), second: scenarioOf(2), third: scenarioOf(3) },
});`,
  );
};

export const CHECK_ALL = ["check", "--all", "gated.ts", "--json"];

/** The status and the document of a command, without times and memory. */
export const reportOf = ({ status, out }: Ended): unknown => ({
  status,
  document: JSON.parse(out, (key, value) => (/^(?:seconds|memory)$/.test(key) ? undefined : value)),
});

/** What `CHECK_ALL` must report, whatever happens on the way. */
export const COMPLETE = {
  status: 1,
  document: {
    results: [
      { scenario: "first", verdict: "holds-within-bounds", states: 4 },
      { scenario: "second", verdict: "violated", stopped: null },
      { scenario: "third", verdict: "holds-within-bounds", states: 4 },
    ],
  },
};
