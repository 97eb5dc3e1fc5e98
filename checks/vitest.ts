/** Vitest matchers for models. `import "strategos/vitest"` in a test registers them. */
import { expect } from "vitest";
import type { Model } from "../models/language/protocol.ts";
import { matchers, type Asked, type AskedWithin } from "./vitest/matchers.ts";

export type { Asked, AskedWithin };

declare module "vitest" {
  interface Matchers<T> {
    /**
     * Passes if every reachable state was visited, no property is violated, and the result is not
     * vacuous.
     */
    toHold: OfModel<T, [options?: Asked]>;
    /**
     * Passes if the given property (by default, any property) is violated; with `within`, in at
     * most that many actions.
     */
    toViolate: OfModel<
      T,
      [options?: AskedWithin] | [property: string | undefined, options?: AskedWithin]
    >;
    /** Passes if this `sometimes` property is met; with `within`, in at most that many actions. */
    toReach: OfModel<T, [witness: string, options?: AskedWithin]>;
  }
}

/** Makes `expect(value)` offer a matcher only if the value is a model. */
type OfModel<T, Words extends readonly unknown[]> =
  Awaited<T> extends Model ? (...words: Words) => Promise<void> : never;

expect.extend(matchers);
