/** Finds the source line of an event or a problem. */
import { throwLocation } from "../../base/host/host.ts";

/** The place of a stack trace, as `shop.ts:14`; null if it is unknown. */
export const placeOf = (stack: Error | null): string | null => stack && throwLocation(stack);
