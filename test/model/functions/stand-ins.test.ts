import { inspect } from "node:util";
import { expect, it } from "vitest";
import { orNull } from "../../../checks/base/values.ts";
import { StandIns } from "../../../checks/model/functions/stand-ins.ts";

it.each<[string, (value: object) => unknown]>([
  ["reading a field", (value) => Reflect.get(value, "size")],
  ["testing a field", (value) => Object.hasOwn(value, 0)],
  ["listing the fields", Object.keys],
  ["testing the class", (value) => value instanceof Set],
  ["printing", inspect],
])("%s counts as a use of a stand-in, even if the error is caught", (_, use) => {
  for (const members of [undefined, { allowed: 1 }]) {
    const standIns = new StandIns();
    const standIn = standIns.create(false, members);
    expect(standIns.uses).toBe(0);

    orNull(() => use(standIn));
    expect(standIns.uses).toBeGreaterThan(0);
  }
});
