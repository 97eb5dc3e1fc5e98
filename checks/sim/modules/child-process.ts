/**
 * The simulated part of `node:child_process`. Hosts cannot run programs, but Stripe's SDK asks
 * `uname -a` for its User-Agent header, and gets a description of the simulated machine.
 */
import { nextTick } from "node:process";
import { refusingFunction } from "../builtins/refusing.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unameOf } from "./os.ts";

const refuseExec = refusingFunction("node:child_process.exec");

export const childProcessModule = ({ machine }: Incarnation): object => ({
  exec: (command: unknown, ...rest: readonly unknown[]): void => {
    const callback = rest.at(-1);
    if (command !== "uname -a" || typeof callback !== "function") refuseExec();
    else nextTick(callback, null, `${unameOf(machine.name)}\n`, "");
  },
});
