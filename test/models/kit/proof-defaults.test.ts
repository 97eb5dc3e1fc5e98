import { expect, it } from "vitest";
import { catalogue } from "../../../models/index.ts";

it("no model inherits defaults of `prove` for properties that it lacks", () => {
  const missing = catalogue.flatMap(({ name, proof, properties }) =>
    (proof?.properties ?? [])
      .filter((property) => !(property in properties))
      .map((property) => `${name}: ${property}`),
  );
  expect(missing).toEqual([]);
});
