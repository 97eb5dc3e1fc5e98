/** The built-ins of time, as hosts import them. A search patches their functions in place. */
import timers from "node:timers";
import promises from "node:timers/promises";
import type { Life } from "../kernel/run.ts";

/** Each life gets a copy, so that what it assigns ends with it. */
export const TIME_MODULES: Readonly<Record<string, (life: Life) => object>> = {
  timers: (life) => ({ ...timers, promises: life.extension(promisesModule) }),
  "timers/promises": (life) => life.extension(promisesModule),
};

const promisesModule = (): object => ({ ...promises });
