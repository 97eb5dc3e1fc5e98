/** The echo workload: every response must equal its request. */
import type { Workload } from "../run/workload.ts";

export type EchoCall = { readonly do: "echo"; readonly value: string };

export const echo = (): Workload<EchoCall> => ({
  name: "echo",
  check: { object: "echo" },
  start: () => {
    let count = 0;
    const next = (): EchoCall => ({ do: "echo", value: `hello ${++count}` });
    return { next, finalReads: () => [[next()]] };
  },
});
