/** Records how plain commands use their keys, by which `w.races` tells a cache from data. */
import type { RedisWords } from "./link.ts";

export class KeyUses {
  readonly read = new Set<string>();
  /** The hashes of which a command has read all fields, or their number. */
  readonly readWhole = new Set<string>();
  /** The keys that a command has written outside of a script. */
  readonly written = new Set<string>();
  /** The keys that were incremented or decremented. */
  readonly counters = new Set<string>();
  /** Is called for each write, with whether its key is in `read`. */
  onWrite: ((wasRead: boolean) => void) | null = null;

  /**
   * Notes which keys a command reads or writes.
   * @param flags the flags with which Redis describes the command, such as `readonly`.
   */
  record([name = "", key = "", ...rest]: RedisWords, flags: ReadonlySet<string> | undefined): void {
    if (flags?.has("readonly"))
      for (const read of /^mget$/i.test(name) ? [key, ...rest] : [key]) this.read.add(read);
    if (flags?.has("write")) {
      this.written.add(key);
      this.onWrite?.(this.read.has(key));
    }
    if (/^h(?:getall|keys|vals|len|scan)$/i.test(name)) this.readWhole.add(key);
    if (/^h?(?:in|de)cr/i.test(name)) this.counters.add(key);
  }
}
