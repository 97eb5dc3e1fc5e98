/** The built-in modules that reach the network, each created anew for a life. */
import type { Life } from "../kernel/run.ts";
import { netModule } from "./net-module.ts";

export const NETWORK_MODULES: Record<string, (life: Life) => object> = {
  net: netModule,
};
