/** Tests the encoding of values in the ITF trace format, and the ITF validator itself. */
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { shapeOf } from "../../checks/model/schema/read.ts";
import { toJson } from "../../checks/model/schema/to-json.ts";
import { itfOf } from "../../checks/reports/trace/itf-values.ts";
import { Schema as S } from "../../models/language/protocol.ts";
import { arbitraryOf } from "../model/schema/arbitrary.ts";
import { nodes, rich } from "../model/schema/rich.ts";
import { expressionFaults, faultsOf, valueOf } from "./itf-grammar.ts";

const integer = (value: number) => ({ "#bigint": `${value}` });
const nothing = { "#tup": [] };

/**
 * Converts the fields that are records with arbitrary keys to `Map`s, since the ITF trace format
 * encodes both as maps.
 */
const withMaps = (value: unknown): object =>
  Object.fromEntries(
    Object.entries(value as object).map(([name, item]) => [
      name,
      name.startsWith("by") && name !== "byNames" ? new Map(Object.entries(item as object)) : item,
    ]),
  );

describe("a value in ITF", () => {
  it("round-trips for every kind of schema, and follows the grammar", async () => {
    await fc.assert(
      fc.property(arbitraryOf(rich, nodes), (value) => {
        const itf = JSON.parse(JSON.stringify(itfOf(rich, toJson(value))));
        expect(expressionFaults(itf)).toEqual([]);
        expect(isDeepStrictEqual(valueOf(itf), withMaps(value))).toBe(true);
      }),
    );
  });

  it.each([
    [S.Literal(null), null, nothing],
    [S.Int, Number.MAX_SAFE_INTEGER, integer(9007199254740991)],
    [S.Literal(1e21), 1e21, { "#bigint": "1000000000000000000000" }],
    [S.Literal(0.5), 0.5, { "#unserializable": "0.5" }],
    [S.Struct({ "#set": S.Boolean }), { "#set": true }, { "#map": [["#set", true]] }],
    [S.Tuple(), [], nothing],
    [
      S.Struct({ tag: S.Int, value: S.String }),
      { tag: 1, value: "a" },
      {
        "#map": [
          ["tag", integer(1)],
          ["value", "a"],
        ],
      },
    ],
    [S.Struct({ tag: S.Int }), { tag: 1 }, { tag: integer(1) }],
  ])("of %s writes %j as %j", (schema, value, itf) => {
    expect(itfOf(shapeOf(schema, {}), toJson(value))).toEqual(itf);
  });
});

describe("the ITF grammar", () => {
  /** The example trace from Apalache's ADR-015, shortened. */
  const boat = {
    "#meta": { source: "MC_MissionariesAndCannibalsTyped.tla" },
    vars: ["bank_of_boat", "who_is_on_bank"],
    states: [
      {
        "#meta": { index: 0 },
        bank_of_boat: "E",
        who_is_on_bank: {
          "#map": [
            ["E", { "#set": ["c1_OF_PERSON", "m1_OF_PERSON"] }],
            ["W", { "#set": [] }],
          ],
        },
      },
      {
        "#meta": { index: 1 },
        bank_of_boat: "W",
        who_is_on_bank: {
          "#map": [
            ["E", { "#set": [] }],
            ["W", { "#set": ["c1_OF_PERSON", "m1_OF_PERSON"] }],
          ],
        },
      },
    ],
  };
  /** A trace with values of sum types, as Quint writes them, and with a loop. */
  const option = {
    vars: ["value"],
    loop: 0,
    states: [
      { "#meta": { index: 0 }, value: { tag: "None", value: { "#tup": [] } } },
      { "#meta": { index: 1 }, value: { tag: "Some", value: { "#bigint": "-40" } } },
    ],
  };
  const holding = (value: unknown) => ({ vars: ["v"], states: [{ v: value }] });

  it("accepts traces of Apalache and Quint", () => {
    expect([faultsOf(boat), faultsOf(option)]).toEqual([[], []]);
  });

  it.each([
    [{ ...boat, states: [] }, "vars, params or states"],
    [{ ...boat, vars: ["bank_of_boat"] }, "states[0] has bank_of_boat,who_is_on_bank"],
    [{ ...option, loop: 2 }, "loop"],
    [{ ...option, name: "x" }, "name is no field of a trace"],
    [{ ...option, params: ["N"] }, "states[0] has value"],
    [holding(1), "states[0].v is 1"],
    [holding([null]), "states[0].v[0] is null"],
    [holding({ "#bigint": "1e3" }), "states[0].v.#bigint"],
    [holding({ "#set": ["a", "a"] }), "states[0].v.#set has duplicates"],
    [holding({ "#map": [["a"]] }), "states[0].v.#map"],
    [holding({ "#set": [], x: "a" }), "states[0].v has #set,x"],
    [holding({ "#list": [] }), "states[0].v.#list"],
  ])("rejects %j", (trace, fault) => {
    expect(faultsOf(trace)[0]).toBe(fault);
  });
});
