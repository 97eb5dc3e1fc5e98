/** Clusters of the toy protocol on real folders and sockets. All is closed when the test ends. */
import { mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { inject, onTestFinished, vi } from "vitest";
import {
  createCluster,
  createDataFolder,
  type Disk,
  type DiskFile,
  jsonLogger,
  nodeDisk,
  type NodeOptions,
  startNode,
} from "../../../impl/runtime.ts";
import { TEST_TIMEOUT_MS } from "../../support/processes.ts";
import { type Toy, toy, type ToyTypes } from "./toy.ts";

export const until = (condition: () => unknown): Promise<unknown> =>
  vi.waitUntil(condition, { timeout: TEST_TIMEOUT_MS / 2, interval: 2 });

/** Stops the event loop, as a pause of the process or a blocking call does. */
export const block = (milliseconds: number): void =>
  void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);

export const newFolder = (): string => mkdtempSync(join(inject("folders"), "node-"));

export const filesOf = (folder: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "latin1")]),
  );

const listening = (server: Server, port = 0): Promise<number> =>
  new Promise((resolve) =>
    server.listen(port, "127.0.0.1", () => resolve((server.address() as AddressInfo).port)),
  );

/** Returns the port. */
export const serveTcp = (accept: (socket: Socket) => void, port?: number): Promise<number> => {
  const server = createServer((socket) => accept(socket.on("error", () => {})));
  onTestFinished(() => void server.close());
  return listening(server, port);
};

export const freePorts = async (count: number): Promise<number[]> => {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(servers.map((server) => listening(server)));
  for (const server of servers) server.close();
  return ports;
};

export const recordingLogger = () => {
  const lines: { event: string; message: string; level: string }[] = [];
  const logged = (event: string): string[] =>
    lines.filter((line) => line.event === event).map(({ message }) => message);
  return { logger: jsonLogger((line) => lines.push(JSON.parse(line))), lines, logged };
};

/** The real disk with some methods of its files replaced. */
export const diskWith = (change: (file: DiskFile, path: string) => Partial<DiskFile>): Disk => ({
  ...nodeDisk,
  open: (path) => {
    const file = nodeDisk.open(path);
    return { ...file, ...change(file, path) };
  },
});

/** A disk whose asynchronous syncs of some files wait between `stall` and `resume`. */
export const stallingDisk = (files: RegExp) => {
  let [stalled, resume] = [Promise.resolve(), () => {}];
  onTestFinished(() => resume());
  return {
    disk: diskWith((file, path) =>
      files.test(path) ? { sync: () => stalled.then(() => file.sync()) } : {},
    ),
    stall: () => void (stalled = new Promise((resolve) => (resume = resolve))),
    resume: () => resume(),
  };
};

export const toyCluster = async (size = 1) => {
  const ports = await freePorts(2 * size);
  const nodes = Array.from({ length: size }, (_, at) => ({
    peerPort: ports[at]!,
    httpPort: ports[size + at]!,
  }));
  const { config, privateKeys } = createCluster({ protocol: "toy", cluster: "test", nodes });
  const folders = nodes.map(newFolder);
  for (const [self, folder] of folders.entries())
    await createDataFolder({ folder, config, self, privateKey: privateKeys[self]! });
  const start = async (self = 0, options: Partial<NodeOptions<ToyTypes, Toy>> = {}) => {
    const { logger, ...log } = recordingLogger();
    const [folder, linkTimeout] = [folders[self]!, TEST_TIMEOUT_MS];
    const defaults = { protocol: toy, config, self, folder, logger, linkTimeout };
    const node = await startNode({ ...defaults, ...options });
    // Not awaited, since a disk that is stalled resumes only in an earlier hook.
    onTestFinished(() => void node.stop());
    return Object.assign(node, log);
  };
  return { config, privateKeys, folders, start };
};
