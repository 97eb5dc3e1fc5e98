/**
 * Patches Set and Map to compare members and keys by value while protocol code runs. States are
 * decoded afresh from bytes, so object identity is meaningless in a model.
 */
import { ownKey } from "../../models/language/collections.ts";

type Method = (this: Set<unknown>, key: unknown, value?: unknown) => unknown;
type Methods = Record<"has" | "delete" | "add" | "get" | "set", Method>;

const [sets, maps] = [Set.prototype, Map.prototype] as unknown as [Methods, Methods];

const byValue = (native: Method): Method =>
  function (key, value) {
    return native.call(this, typeof key === "object" ? ownKey(this, key) : key, value);
  };

const methodsOf = (wrap: (native: Method) => Method) => ({
  setHas: wrap(sets.has),
  setAdd: wrap(sets.add),
  setDelete: wrap(sets.delete),
  mapHas: wrap(maps.has),
  mapGet: wrap(maps.get),
  mapSet: wrap(maps.set),
  mapDelete: wrap(maps.delete),
});
const [NATIVE, BY_VALUE] = [methodsOf((native) => native), methodsOf(byValue)];

/** Patches or restores Set and Map process-wide. Safe because protocol code is synchronous. */
export const compareByValue = (isOn: boolean): void => {
  const methods = isOn ? BY_VALUE : NATIVE;
  sets.has = methods.setHas;
  sets.add = methods.setAdd;
  sets.delete = methods.setDelete;
  maps.has = methods.mapHas;
  maps.get = methods.mapGet;
  maps.set = methods.mapSet;
  maps.delete = methods.mapDelete;
};
