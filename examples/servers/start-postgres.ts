// Starts a throwaway PostgreSQL server.
import { execFileSync } from "node:child_process";
import { chownSync, existsSync, readdirSync } from "node:fs";
import { Client } from "pg";
import { freePorts, sandbox } from "./local.ts";

/** Debian keeps the server's programs off the path. */
const DEBIAN = "/usr/lib/postgresql";
const NOBODY = 65534;

export const startPostgres = async () => {
  const versions = existsSync(DEBIAN) ? readdirSync(DEBIAN) : [];
  const bins = versions.map((version) => `${DEBIAN}/${version}/bin/`);
  const bin = bins.findLast((candidate) => existsSync(`${candidate}initdb`)) ?? "";
  // SIGQUIT is the immediate shutdown, which also ends the server's own children.
  const { folder, start, until, stop } = sandbox("SIGQUIT");
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
  if (user) chownSync(folder, user.uid, user.gid);
  try {
    const options = ["--username=postgres", "--auth=trust", "--no-locale", "--no-sync"];
    execFileSync(`${bin}initdb`, [...options, "data"], { cwd: folder, ...user });
  } catch (error) {
    await stop();
    throw error;
  }
  const [port] = await freePorts(1);
  // The workload causes deadlocks, each of which would otherwise stall its clients for a second.
  const settings = [`--port=${port}`, "--deadlock_timeout=10ms", "--fsync=off"];
  start(`${bin}postgres`, ["-D", "data", "-h", "127.0.0.1", "-k", "", ...settings], user);
  const url = `postgres://postgres@127.0.0.1:${port}/postgres`;
  await until(async () => {
    const client = new Client(url);
    await client.connect();
    return client.end().then(() => true);
  });
  return { url, stop };
};
