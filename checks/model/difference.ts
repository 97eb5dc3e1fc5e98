/**
 * The path of the first field in which two values differ, such as `state.votes` or `sends[0]`; null
 * if they are equal.
 */
import { isRecord } from "../base/values.ts";

export const firstDifference = (a: unknown, b: unknown, path = ""): string | null => {
  if (Object.is(a, b)) return null;
  if (a instanceof Set && b instanceof Set) return ofLists([...a], [...b], path);
  if (a instanceof Map && b instanceof Map) return ofLists([...a], [...b], path);
  if (Array.isArray(a) && Array.isArray(b)) return ofLists(a, b, path);
  if (!isRecord(a) || !isRecord(b)) return path;
  for (const name of new Set([...Object.keys(a), ...Object.keys(b)])) {
    const found = firstDifference(a[name], b[name], path === "" ? name : `${path}.${name}`);
    if (found !== null) return found;
  }
  return null;
};

/**
 * If two lists differ in length, reports the whole list as the difference: any item could be the
 * missing one.
 */
const ofLists = (a: readonly unknown[], b: readonly unknown[], path: string): string | null => {
  if (a.length !== b.length) return path;
  for (const [index, item] of a.entries()) {
    const found = firstDifference(item, b[index], `${path}[${index}]`);
    if (found !== null) return found;
  }
  return null;
};
