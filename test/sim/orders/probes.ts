/** Small programs that run unchanged on Node and in a host, and return what they have seen. */
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import type { Server, Socket } from "node:net";
import type { Host } from "../../../checks/sim.ts";

interface Machine {
  readonly load: Host["import"];
  /** An empty folder. */
  readonly folder: string;
}

const sleep = (ms: number) => new Promise((resolve) => void setTimeout(resolve, ms));

/** The order in which some named callbacks run. */
const order = (count: number, start: (note: (name: string) => () => void) => void) =>
  new Promise<string>((resolve) => {
    const names: string[] = [];
    start((name) => () => names.push(name) === count && resolve(names.join(" ")));
  });

/** Runs a client against a server, on loopback or on a Unix socket. */
const connected = async <T>(
  { load }: Machine,
  onConnection: (socket: Socket) => unknown,
  use: (dial: () => Socket, server: Server) => Promise<T>,
  path?: string,
): Promise<T> => {
  const net = await load("node:net");
  const sockets: Socket[] = [];
  const kept = (socket: Socket) => (sockets.push(socket), socket.on("error", () => {}));
  const server = net.createServer((socket: Socket) => onConnection(kept(socket)));
  await once(server.listen(path ?? { port: 0, host: "127.0.0.1" }), "listening");
  const at = path ?? { port: server.address().port, host: "127.0.0.1", noDelay: true };
  await sleep(1);
  return use(() => kept(net.connect(at)), server).finally(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
};

/** How a connection ends for its client. */
const ending = (socket: Socket) =>
  new Promise<string>((resolve) =>
    socket
      .on("error", ({ code }: NodeJS.ErrnoException) => resolve(code!))
      .on("end", () => resolve("end"))
      .resume(),
  );

const received = async (machine: Machine, send: (socket: Socket) => unknown): Promise<Buffer> => {
  const chunks: Buffer[] = [];
  const read = (dial: () => Socket) =>
    ending(dial().on("data", (data: Buffer) => chunks.push(data)));
  await connected(machine, send, read, `${machine.folder}/socket`);
  return Buffer.concat(chunks);
};

const inIoCallback = async ({ load }: Machine, start: Parameters<typeof order>[1]) => {
  const { stat } = await load("node:fs");
  return order(2, (note) => stat("/", () => (setImmediate(note("immediate")), start(note))));
};

/** The outcome; whether Node has no other; the program. */
export type Probe = readonly [
  string,
  "always" | "sometimes",
  (machine: Machine) => Promise<string>,
];

export const PROBES: Readonly<Record<string, Probe>> = {
  "a close with unread data resets": [
    "ECONNRESET",
    "sometimes",
    (machine) =>
      connected(
        machine,
        (socket) => setImmediate(() => socket.destroy()),
        (dial) => ((client) => (client.write("hello"), ending(client)))(dial()),
      ),
  ],
  "a listener that closes resets its backlog": [
    "ECONNRESET",
    "sometimes",
    (machine) =>
      connected(
        machine,
        (socket) => socket.end(),
        (dial, server) => (setImmediate(() => server.close()), dial(), ending(dial())),
      ),
  ],
  "a connection on loopback precedes an immediate": [
    "connection connect immediate",
    "sometimes",
    (machine) =>
      connected(
        machine,
        () => {},
        (dial, server) =>
          order(3, (note) => {
            server.on("connection", note("connection"));
            dial().on("connect", note("connect"));
            setImmediate(note("immediate"));
          }),
      ),
  ],
  "a burst of writes is one read": [
    "abcdefghijkl",
    "sometimes",
    (machine) =>
      connected(
        machine,
        (socket) => Array.from("abcdefghijkl", (letter) => socket.write(letter)),
        async (dial) => String((await once(dial(), "data"))[0]),
      ),
  ],
  "destroy truncates a large write": [
    "true",
    "sometimes",
    async (machine) => {
      const send = (socket: Socket) => (socket.write(Buffer.alloc(900_000)), socket.destroy());
      return String((await received(machine, send)).length < 900_000);
    },
  ],
  "a large write reads its buffer late": [
    "2",
    "sometimes",
    async (machine) => {
      const bytes = Buffer.alloc(900_000, 1);
      return String((await received(machine, (to) => (to.end(bytes), bytes.fill(2)))).at(-1));
    },
  ],
  "fetch merges the chunks of one read": [
    "abc",
    "sometimes",
    async ({ load }) => {
      const server = (await load("node:http")).createServer(
        (_: unknown, response: ServerResponse) => {
          for (const letter of "abc") response.write(letter);
          response.end();
        },
      );
      await once(server.listen(0, "127.0.0.1"), "listening");
      const { body } = await fetch(`http://127.0.0.1:${server.address().port}/`);
      const { value } = await body!.getReader().read();
      server.close().closeAllConnections();
      return Buffer.from(value).toString();
    },
  ],
  "listen looks a name up": [
    "immediate listening",
    "sometimes",
    async (machine) => {
      const server = (await machine.load("node:net")).createServer();
      return inIoCallback(machine, (note) =>
        server.listen(0, "localhost", note("listening")),
      ).finally(() => server.close());
    },
  ],
  "readFile stops at the size that it has seen": [
    "600000 bytes, up to new",
    "sometimes",
    async ({ load, folder }) => {
      const [fs, file] = [await load("node:fs"), `${folder}/file`];
      // Node reads a file of up to 512 KiB in one job, which leaves almost no time for a change.
      fs.writeFileSync(file, "old".repeat(200_000));
      const grow = () => fs.writeFileSync(file, "new".repeat(200_001));
      fs.stat(file, () => fs.stat(file, grow));
      const [bytes] = await Promise.all([fs.promises.readFile(file), sleep(2)]);
      return `${bytes.length} bytes, up to ${bytes.subarray(-3)}`;
    },
  ],
  "a large append is several calls": [
    "524288",
    "sometimes",
    async ({ load, folder }) => {
      const [fs, file] = [await load("node:fs/promises"), `${folder}/log`];
      await fs.writeFile(file, "");
      await Promise.all([fs.appendFile(file, Buffer.alloc(600_000)), fs.appendFile(file, "b")]);
      return String((await fs.readFile(file)).indexOf("b"));
    },
  ],
  "a port is read in the poll that has posted to it": [
    "message immediate",
    "sometimes",
    (machine) => {
      const { port1, port2 } = new MessageChannel();
      return inIoCallback(machine, (note) => {
        port2.on("message", note("message"));
        port1.postMessage(0);
      }).finally(() => port1.close());
    },
  ],
  "ports are read in the order of their creation": [
    "0 1",
    "sometimes",
    async () => {
      const channels = [new MessageChannel(), new MessageChannel()];
      await sleep(1);
      return order(2, (note) => {
        for (const at of [1, 0]) {
          channels[at]!.port2.on("message", note(String(at)));
          channels[at]!.port1.postMessage(0);
        }
      }).finally(() => channels.forEach(({ port1 }) => port1.close()));
    },
  ],
  "a reply to an older port waits for the next poll": [
    "immediate reply",
    "always",
    () => {
      const { port1, port2 } = new MessageChannel();
      return order(2, (note) => {
        port1.on("message", note("reply"));
        port1.postMessage(0);
        port2.on("message", () => (setImmediate(note("immediate")), port2.postMessage(0)));
      }).finally(() => port1.close());
    },
  ],
  "a connection within a machine is accepted in the next turn at the latest": [
    "true",
    "always",
    (machine) => {
      let isAccepted = false;
      const use = async (dial: () => Socket) => {
        await once(dial(), "connect");
        for (let turns = 0; turns < 2; turns++) await new Promise(setImmediate);
        return String(isAccepted);
      };
      return connected(machine, () => (isAccepted = true), use, `${machine.folder}/socket`);
    },
  ],
  "a broadcast within a host takes one turn": [
    "message immediate",
    "always",
    async () => {
      const [from, to] = [new BroadcastChannel("probe"), new BroadcastChannel("probe")];
      return order(2, (note) => {
        to.addEventListener("message", note("message"));
        // oxlint-disable-next-line require-post-message-target-origin
        from.postMessage(0);
        setImmediate(() => setImmediate(note("immediate")));
      }).finally(() => (from.close(), to.close()));
    },
  ],
  "randomInt answers from its cache": [
    "int immediate",
    "always",
    async (machine) => {
      const { randomInt } = await machine.load("node:crypto");
      randomInt(9);
      return inIoCallback(machine, (note) => randomInt(9, note("int")));
    },
  ],
  "an address needs no lookup": [
    "lookup immediate",
    "always",
    async (machine) => {
      const { lookup } = await machine.load("node:dns");
      return inIoCallback(machine, (note) => lookup("127.0.0.1", note("lookup")));
    },
  ],
  "importKey needs no thread": [
    "key immediate",
    "always",
    (machine) =>
      inIoCallback(machine, (note) => {
        const key = new Uint8Array(16);
        void crypto.subtle.importKey("raw", key, "AES-GCM", true, ["encrypt"]).then(note("key"));
      }),
  ],
};
