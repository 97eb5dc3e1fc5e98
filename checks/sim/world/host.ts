/** Implements the `host` that the code of a life receives. */
import { sleep } from "../builtins/timers.ts";
import { Life, Machine } from "../kernel/run.ts";
import { importInto } from "../modules/registry.ts";
import { remoteView } from "./remote.ts";
import type { Host, Remote } from "./world.ts";

/** Host names are also DNS names, and parts of replay tokens. */
const NAME = /^[a-z\d][\w.-]*$/i;

/**
 * @param file the file against which imports are resolved.
 * @param notify calls a listener of `onCrash`.
 */
export const hostOf = (life: Life, file: string, notify: (listener: () => void) => void): Host => ({
  name: life.machine.name,
  life: life.number,
  get isAlive() {
    return life.isAlive;
  },
  import: <T>(specifier: string) => importInto(life, specifier, file) as Promise<T>,
  sleep: (ms) => sleep(life, ms),
  remote: <T extends object>(name: string, target: T) =>
    remoteView(life, { owner: remoteLife(life, name, target), target }, name) as Remote<T>,
  note: (text: unknown) => {
    life.run.mixData(String(text));
    life.note(String(text));
  },
  onCrash: (listener) => void life.onDeath.add(() => notify(listener)),
});

export const assertHostName = (caller: Life, name: string): void => {
  if (typeof name === "string" && NAME.test(name) && name.toLowerCase() !== "localhost") return;
  const expected = "letters, digits, dots and dashes, other than localhost";
  caller.refuse(`${JSON.stringify(name)} is no name for a host: expected ${expected}`);
};

const remoteLife = (caller: Life, name: string, target: unknown): Life => {
  assertHostName(caller, name);
  if (typeof target !== "object" || target === null)
    caller.refuse(`host.remote("${name}"): the second argument must be an object`);
  const machine = caller.run.machines.get(name.toLowerCase());
  if (machine === undefined) return new Life(new Machine(caller.run, { name, main: null }));
  if (machine.main === null && machine.life !== null) return machine.life;
  return caller.refuse(`host.remote("${name}"): a host has this name; choose another one`);
};
