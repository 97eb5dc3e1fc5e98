/**
 * Gives a simulated process the locale that its `LC_ALL`, `LC_MESSAGES` or `LANG` names. V8's default
 * locale cannot change, so each function that takes a locale gets the host's in place of none.
 */
import { orNull } from "../../base/values.ts";
import { currentIncarnation } from "../kernel/context.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import type { Patches } from "../kernel/patch.ts";

const { getCanonicalLocales } = Intl;

const readLocale = ({ machine: { env }, run }: Incarnation): { readonly tag: string | null } => {
  const name = env["LC_ALL"] ?? env["LC_MESSAGES"] ?? env["LANG"];
  if (name === undefined || !run.compatibility.hasHostEnvironment) return { tag: null };
  const tag = name.replace(/[.@].*/, "").replaceAll("_", "-");
  const canonical = tag === "POSIX" ? null : orNull(() => getCanonicalLocales(tag)[0]);
  return { tag: canonical ?? "en-US" };
};

/** Returns null if the process has the locale of the real machine. */
export const localeOf = (incarnation: Incarnation): string | null =>
  incarnation.extension(readLocale).tag;

/** Fills in the locale, which is the argument at `index`. */
const withLocale = (args: unknown[], index: number): unknown[] => {
  const incarnation = currentIncarnation();
  const tag = incarnation && localeOf(incarnation);
  const given = args[index];
  const isMissing = given === undefined || (Array.isArray(given) && given.length === 0);
  return tag !== null && isMissing ? Object.assign([...args], { [index]: tag }) : args;
};

const patchFunction = (patches: Patches, owner: object, name: string): void => {
  const index = name === "localeCompare" ? 1 : 0;
  const value = new Proxy<Function>(Reflect.get(owner, name), {
    apply: (real, self, args) => Reflect.apply(real, self, withLocale(args, index)),
    construct: (real, args, target) => Reflect.construct(real, withLocale(args, index), target),
  });
  const original = Object.getOwnPropertyDescriptor(owner, name)!;
  // `patches.set` would report each use of a reference from before the search, even without a locale.
  Object.defineProperty(owner, name, { value });
  patches.add(() => Object.defineProperty(owner, name, original));
};

const classesIn = (namespace: object = {}): [name: string, value: Function][] =>
  Object.getOwnPropertyNames(namespace)
    .map((name): [string, Function] => [name, Reflect.get(namespace, name)])
    .filter(([, value]) => value.prototype !== undefined);

export const patchLocale = (patches: Patches, realm: typeof globalThis): void => {
  for (const [name, value] of classesIn(realm.Intl))
    if ("supportedLocalesOf" in value) patchFunction(patches, realm.Intl, name);

  const temporal = classesIn(Reflect.get(realm, "Temporal")).map(([, value]) => value);
  for (const { prototype } of [realm.Number, realm.BigInt, realm.String, realm.Date, ...temporal])
    for (const name of Object.getOwnPropertyNames(prototype))
      if (/^(?:toLocale|localeCompare)/.test(name)) patchFunction(patches, prototype, name);
};
