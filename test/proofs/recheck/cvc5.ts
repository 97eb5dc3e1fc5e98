/** Asks the solver cvc5, which shares no code with Z3, about a query of a proof. */
import { spawnSync } from "node:child_process";

const MAX_SECONDS = 600;

/** Returns `sat` or `unsat`, or else says why cvc5 has no answer. */
export const askCvc5 = (script: string): string => {
  const { stdout, stderr, error } = spawnSync("cvc5", ["--lang=smt2"], {
    // The script states Z3's answer, which cvc5 must not see.
    input: script.replace(/^\(set-info :status \w+\)$/m, ""),
    encoding: "utf8",
    timeout: MAX_SECONDS * 1_000,
    killSignal: "SIGKILL",
  });
  return error?.message ?? `${stdout}${stderr}`.trim();
};
