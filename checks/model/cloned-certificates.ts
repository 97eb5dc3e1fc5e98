/**
 * Copies values that hold certificates.
 *
 * `structuredClone` turns a certificate into a plain set, which would not record that its size or
 * members are read (see `merged-counts.ts`). So a model's code gets a version that keeps certificates.
 */
import { asPartOf } from "../../models/language/counted-votes.ts";
import {
  isExact,
  isUndeclared,
  markExact,
  storedIn,
  surplusOf,
  withSurplus,
} from "../../models/language/merged-votes.ts";
import { isCompound } from "../base/values.ts";

/**
 * Returns `copy`, in which the copy of each certificate has become a certificate again.
 * @param copy the result of `structuredClone(original)`, which is changed in place.
 * @param restored the result for each part so far, since parts may be shared or cyclic.
 */
export const withCertificatesOf = (
  original: unknown,
  copy: unknown,
  restored = new WeakMap<object, unknown>(),
): unknown => {
  if (!isCompound(original) || !isCompound(copy)) return copy;
  if (restored.has(copy)) return restored.get(copy);
  restored.set(copy, copy);
  const restore = (part: unknown, copied: unknown) => withCertificatesOf(part, copied, restored);

  if (copy instanceof Set) {
    const set = original as ReadonlySet<unknown>;
    const members = restore([...storedIn(set)], [...copy]) as readonly unknown[];
    copy.clear();
    for (const member of members) copy.add(member);
    const votes = withSurplus(copy, surplusOf(set), isUndeclared(set));
    restored.set(copy, isExact(set) ? markExact(votes) : votes);
  } else if (copy instanceof Map) {
    const entries = restore([...(original as Map<unknown, unknown>)], [...copy]);
    copy.clear();
    for (const [key, value] of entries as readonly [unknown, unknown][]) copy.set(key, value);
  } else
    for (const [key, copied] of Object.entries(copy))
      Reflect.set(copy, key, restore(Reflect.get(original, key), copied));
  return restored.get(copy);
};

/** Copies plain data deeply, and keeps its certificates. Unlike `structuredClone`, it takes a proxy. */
export const withNewCertificates = <T>(value: T): T => {
  if (!isCompound(value)) return value;
  if (Array.isArray(value)) return value.map(withNewCertificates) as T;
  if (value instanceof Map) return new Map([...value].map(withNewCertificates)) as T;
  if (value instanceof Set)
    return asPartOf(value, new Set([...storedIn(value)].map(withNewCertificates))) as T;

  const fields = Object.entries(value).map(([name, field]) => [name, withNewCertificates(field)]);
  return Object.fromEntries(fields) as T;
};
