/** The echo workload: every response must equal its request. */
import type { Workload } from "../run/workload.ts";

export const echo = (): Workload => ({
  name: "echo",
  check: { object: "echo" },
  start: () => {
    let count = 0;
    return { next: () => ({ do: "echo", value: `hello ${++count}` }) };
  },
});
