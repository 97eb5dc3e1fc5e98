/**
 * Implements the `host` object that a simulated host's main function receives, with methods such as
 * `import` and `sleep`. Each start of the host (an *incarnation*) gets a new object.
 */
import { unknownName } from "../../base/names.ts";
import { QUICK_RESTART } from "../../results/constants.ts";
import { sleep } from "../builtins/timers.ts";
import { currentIncarnation } from "../kernel/context.ts";
import { faultsOf } from "../kernel/faults.ts";
import { KernelIncarnation } from "../kernel/incarnation.ts";
import type { Incarnation, Machine } from "../kernel/interfaces.ts";
import { KernelMachine } from "../kernel/machine.ts";
import { mark } from "../kernel/marks.ts";
import { importInto } from "../modules/registry.ts";
import { remoteView } from "./remote.ts";
import type { Host, Remote } from "./world.ts";

/** The valid host names. They are restricted because they appear in DNS and in replay tokens. */
const NAME = /^[a-z\d][\w.-]*$/i;

/**
 * Creates the `host` argument of a simulated host's main function.
 * @param file the file against which `host.import` resolves paths.
 * @param notify runs a callback that the user has passed to `host.onCrash`, outside the crashed
 * host.
 */
export const hostOf = (
  incarnation: Incarnation,
  file: string,
  notify: (listener: () => void) => void,
): Host => ({
  name: incarnation.machine.name,
  life: incarnation.number,
  get isAlive() {
    return incarnation.isAlive;
  },
  import: <T>(specifier: string) => importInto(incarnation, specifier, file) as Promise<T>,
  sleep: (ms) => sleep(incarnation, ms),
  remote: <T extends object>(name: string, target: T) => {
    const owner = remoteIncarnation(incarnation, name, target);
    return remoteView(incarnation, { owner, target }, name) as Remote<T>;
  },
  note: (text: unknown) => {
    incarnation.run.mixData(String(text));
    incarnation.note(String(text));
  },
  mark: (kind, text) => {
    if (typeof kind !== "string" || !NAME.test(kind))
      incarnation.refuse(`host.mark: expected one word as the kind, such as "vote"`);
    mark(incarnation, kind, text);
  },
  onCrash: (listener) => void incarnation.onDeath.add(() => notify(listener)),
});

/** Implements `w.restart`. */
export const requestRestart = (
  observer: Incarnation,
  hosts: readonly Machine[],
  name: string,
  downtime = QUICK_RESTART,
): void => {
  const caller = currentIncarnation() ?? observer;
  if (caller === observer) caller.refuse("w.restart must be called in a host");
  if (!(Number.isFinite(downtime) && downtime >= 0))
    caller.refuse(`w.restart: expected a downtime in ms, actual ${String(downtime)}`);

  const names = hosts.map((host) => host.name);
  const machine =
    hosts[names.indexOf(name)] ?? caller.refuse(`w.restart: ${unknownName("host", name, names)}`);
  if (caller.isAlive) faultsOf(caller.run).requestedRestarts.push({ machine, downtime });
};

export const assertHostName = (caller: Incarnation, name: string): void => {
  if (typeof name === "string" && NAME.test(name) && name.toLowerCase() !== "localhost") return;
  const expected = "letters, digits, dots and dashes, other than localhost";
  caller.refuse(`${JSON.stringify(name)} is no name for a host: expected ${expected}`);
};

/**
 * `host.remote(name, object)` lets hosts call an ordinary object's methods as if over a network.
 * This returns the simulated process named `name` that serves those calls, and creates it on first
 * use.
 */
const remoteIncarnation = (caller: Incarnation, name: string, target: unknown): Incarnation => {
  assertHostName(caller, name);
  if (typeof target !== "object" || target === null)
    caller.refuse(`host.remote("${name}"): the second argument must be an object`);

  const machine = caller.run.machines.get(name.toLowerCase());
  if (machine === undefined)
    return new KernelIncarnation(new KernelMachine(caller.run, { name, main: null }));
  if (machine.main === null && machine.incarnation !== null) return machine.incarnation;
  return caller.refuse(`host.remote("${name}"): a host has this name; choose another one`);
};
