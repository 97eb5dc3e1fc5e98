/** The simulated `node:os`. It describes a small Linux machine that is named after the host. */
import { encodeName, type Encoding } from "../disk/arguments.ts";
import type { Incarnation, Machine } from "../kernel/interfaces.ts";
import { addressOf, LOOPBACK } from "../net/addresses.ts";
import { environmentOf } from "./environment.ts";
import { PLATFORM } from "./process.ts";

const GIB = 2 ** 30;
export const CORES = 2;
const HOME = "/home/node";
const KERNEL = { type: "Linux", release: "6.1.0", version: "#1 SMP", machine: "x86_64" };

/** What `uname -a` prints on a host. */
export const unameOf = (host: string): string =>
  [KERNEL.type, host, KERNEL.release, KERNEL.version, KERNEL.machine, "GNU/Linux"].join(" ");

const cpuInfo = (): object => ({
  model: "simulated",
  speed: 2000,
  times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 },
});

const networkInterface = (address: string): object => ({
  address,
  netmask: "255.0.0.0",
  family: "IPv4",
  mac: "00:00:00:00:00:00",
  internal: address === LOOPBACK,
  cidr: `${address}/8`,
});

export const osModule = (incarnation: Incarnation): object => {
  const { machine, run } = incarnation;
  if (!run.compatibility.hasHostEnvironment) return describeMachine(machine);

  const env = environmentOf(incarnation);
  const os = {
    ...describeMachine(machine),
    homedir: () => env["HOME"] ?? HOME,
    tmpdir: () => (env["TMPDIR"] || env["TMP"] || env["TEMP"] || "/tmp").replace(/(?<=.)\/$/, ""),
  };
  // As in Node, a function that is used as text or as a number gives its result.
  for (const value of Object.values(os))
    if (typeof value === "function") Object.assign(value, { [Symbol.toPrimitive]: () => value() });
  return os;
};

const describeMachine = (machine: Machine): object => ({
  EOL: "\n",
  arch: () => PLATFORM.arch,
  availableParallelism: () => CORES,
  cpus: () => Array.from({ length: CORES }, cpuInfo),
  devNull: "/dev/null",
  endianness: () => "LE",
  freemem: () => 2 * GIB,
  getPriority: () => 0,
  homedir: () => machine.env["HOME"] ?? HOME,
  hostname: () => machine.name,
  loadavg: () => [0, 0, 0],
  machine: () => KERNEL.machine,
  networkInterfaces: () => ({
    lo: [networkInterface(LOOPBACK)],
    eth0: [networkInterface(addressOf(machine))],
  }),
  platform: () => PLATFORM.platform,
  release: () => KERNEL.release,
  tmpdir: () => machine.env["TMPDIR"] ?? "/tmp",
  totalmem: () => 4 * GIB,
  type: () => KERNEL.type,
  uptime: () => machine.monotonic() / 1000,
  userInfo: (options?: { encoding?: Encoding }) => ({
    uid: PLATFORM.uid,
    gid: PLATFORM.uid,
    username: encodeName("node", options?.encoding),
    homedir: encodeName(HOME, options?.encoding),
    shell: encodeName("/bin/sh", options?.encoding),
  }),
  version: () => KERNEL.version,
});
