// Runs throwaway servers on the loopback interface.
import { spawn, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";

export const freePorts = async (count: number): Promise<number[]> => {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
};

/** A temporary folder and the servers that run in it. `stop` ends them with the given signal. */
export const sandbox = (signal: NodeJS.Signals) => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-server-"));
  const exits: Promise<unknown>[] = [];
  const stopping = new AbortController();
  let [log, hasEnded] = ["", false];

  const start = (program: string, args: string[], options: SpawnOptions = {}) => {
    const ending = { signal: stopping.signal, killSignal: signal };
    const child = spawn(program, args, { cwd: folder, ...ending, ...options });
    const note = (text: unknown) => (log = `${log}${String(text)}`.slice(-4000));
    for (const stream of [child.stdout, child.stderr]) stream?.on("data", note);
    child.on("error", note).on("close", () => (hasEnded = true));
    exits.push(new Promise((resolve) => child.on("close", resolve)));
    return child;
  };

  const stop = async (): Promise<void> => {
    stopping.abort();
    await Promise.all(exits);
    rmSync(folder, { recursive: true, force: true });
  };

  /** Repeats a probe until it succeeds. Gives up, and stops, after a server's exit or two minutes. */
  const until = async (probe: () => Promise<unknown>): Promise<void> => {
    for (const deadline = Date.now() + 120_000; Date.now() < deadline; await setTimeout(100)) {
      if (await probe().catch(() => false)) return;
      if (hasEnded) break;
    }
    const error = new Error(`the server did not start:\n${log}`);
    await stop();
    throw error;
  };

  return { folder, start, until, stop };
};
