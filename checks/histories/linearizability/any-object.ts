/** The type of the sequential specifications that the search applies. */
import type { SharedObject } from "../../../models/language/objects.ts";
import type { Json } from "../../results/trace.ts";
import type { Operation } from "./history.ts";

export interface AnyObject extends SharedObject<unknown, Operation, unknown> {
  /** Whether the object's states are arrays, which must be compared by content. */
  readonly isList: boolean;
  /** Pending operations for which this is equal are interchangeable. Default: the call. */
  readonly effectOf?: (operation: Operation) => Json;
}
