/** The built-in modules that reach the network, each created anew for a life. */
import type { Life } from "../kernel/run.ts";
import { dnsModule, dnsPromisesModule } from "./dns-module.ts";
import { httpModule } from "./http-module.ts";
import { netModule } from "./net-module.ts";

export const NETWORK_MODULES: Record<string, (life: Life) => object> = {
  net: netModule,
  http: httpModule,
  dns: dnsModule,
  "dns/promises": dnsPromisesModule,
};
