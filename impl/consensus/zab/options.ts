import { optionsOf, Schema as S } from "../../codec.ts";
import { checkTiming, LOG_DEFAULTS, LogOptions } from "../log-options.ts";

const ZabOptions = S.Struct({
  ...LogOptions.fields,
  /**
   * `fast`, the default: the servers run Fast Leader Election and detect failures. `external`: they
   * set no timers, and the host fires `lead` on the server that it has chosen, and `resign` on one
   * that has lost its leader or its quorum.
   */
  election: S.Literal("fast", "external"),
}).pipe(S.filter((options) => checkTiming(options)));
export type ZabOptions = typeof ZabOptions.Type;

const DEFAULTS: ZabOptions = { ...LOG_DEFAULTS, election: "fast" };

/** @throws TypeError for an option that is unknown or wrong */
export const zabOptions = (given: Partial<ZabOptions>): ZabOptions =>
  optionsOf("zab", ZabOptions, DEFAULTS, given);
