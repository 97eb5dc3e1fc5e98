/** Small random programs of callbacks, which run unchanged on Node and in a host. */
import { once } from "node:events";
import type { AddressInfo, Socket } from "node:net";
import type { Prng } from "../../fuzz/prng.ts";

export const MODULES = ["crypto", "dns", "fs", "net", "stream", "zlib"] as const;

export interface Modules {
  readonly crypto: typeof import("node:crypto");
  readonly dns: typeof import("node:dns");
  readonly fs: typeof import("node:fs");
  readonly net: typeof import("node:net");
  readonly stream: typeof import("node:stream");
  readonly zlib: typeof import("node:zlib");
}

type Pair = readonly [client: Socket, server: Socket];
type Start = (done: () => void, modules: Modules, pair: Pair) => unknown;

/** Each way to get a callback, with the phase in which Node documents it to run. */
export const CALLS = {
  tick: ["microtask", (done) => process.nextTick(done)],
  promise: ["microtask", (done) => Promise.resolve().then(done)],
  stream: ["microtask", (done, { stream }) => stream.Readable.from("ab").resume().on("end", done)],
  timer0: ["timers", (done) => setTimeout(done, 0)],
  timer2: ["timers", (done) => setTimeout(done, 2)],
  immediate: ["check", (done) => setImmediate(done)],
  stat: ["poll", (done, { fs }) => fs.stat("/", done)],
  random: ["poll", (done, { crypto }) => crypto.randomBytes(8, done)],
  hash: ["poll", (done, { crypto }) => crypto.pbkdf2("a", "b", 300, 8, "sha1", done)],
  gzip: ["poll", (done, { zlib }) => zlib.gzip("text", done)],
  lookup: ["poll", (done, { dns }) => dns.lookup("localhost", done)],
  data: ["poll", (done, _, [client, server]) => (server.once("data", done), client.write("x"))],
  end: ["poll", (done, _, [client, server]) => (server.once("end", done), client.end())],
  finish: ["pending", (done, _, [client]) => client.end(done)],
  close: ["close", (done, _, [client]) => client.destroy().once("close", done)],
} as const satisfies Record<string, readonly [string, Start]>;

type CallName = keyof typeof CALLS;

export const isOnSocket = (call: CallName): boolean =>
  ["data", "end", "finish", "close"].includes(call);

/** The first call puts the program into a known phase. */
const FIRST: readonly CallName[] = ["timer0", "immediate", "random"];
const LATER = [...Object.keys(CALLS), "immediate", "immediate", "timer0"] as CallName[];

/** A call is made in the callback of its parent, an earlier call. The first has none. */
export type Program = readonly { readonly call: CallName; readonly parent: number }[];

export const randomProgram = (prng: Prng, calls: number): Program =>
  Array.from({ length: calls }, (_, at) =>
    at === 0
      ? { call: prng.pick(FIRST), parent: -1 }
      : { call: prng.pick(LATER), parent: prng.chance(0.5) ? 0 : prng.below(at) },
  );

export const textOf = (program: Program): string =>
  program.map(({ call, parent }, at) => `${at}: ${call}${at ? ` in ${parent}` : ""}`).join(", ");

/**
 * Runs a program, and returns the numbers of its calls in the order of their callbacks.
 * @param jitter called before each call, and at the end of each callback.
 */
export const runProgram = async (
  program: Program,
  modules: Modules,
  jitter: (isEnd: boolean) => void = () => {},
) => {
  const pairs: Pair[] = [];
  for (const [at, { call }] of program.entries())
    if (isOnSocket(call)) pairs[at] = await connected(modules);
  const order: number[] = [];
  await new Promise<void>((resolve) => {
    const make = (at: number): void => {
      const done = (): void => {
        order.push(at);
        for (const [child, { parent }] of program.entries()) if (parent === at) make(child);
        jitter(true);
        if (order.length === program.length) resolve();
      };
      jitter(false);
      (CALLS[program[at]!.call][1] as Start)(done, modules, pairs[at]!);
    };
    make(0);
  });
  for (const socket of pairs.flat()) socket.destroy();
  return order.join(" ");
};

const connected = async ({ net }: Modules): Promise<Pair> => {
  const server = net.createServer({ allowHalfOpen: true });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const client = net.connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [[accepted]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
  server.close();
  return [client.on("error", () => {}).resume(), accepted.on("error", () => {}).resume()];
};
