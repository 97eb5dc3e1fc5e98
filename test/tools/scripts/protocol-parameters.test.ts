import { describe, expect, it } from "vitest";
import { commandLine } from "../../../checks/base/text.ts";
import { int, type Model, Schema as S } from "../../../models/language/protocol.ts";
import { parametersText } from "../../../tools/scripts/protocol-page/parameters.ts";

const model: Model = {
  name: "d_e*sk",
  source: "A note.",
  vocabulary: {
    parameters: S.Struct({ calls: int(1, 9), "wait|s": int(1, 3), twice: int(0, "wait|s") }),
    roles: {},
  },
  defaults: { twice: (given) => (given as { readonly calls: number }).calls },
  population: () => ({}),
  initial: {},
  rules: {},
  properties: {},
  scenarios: { one: { parameters: { calls: 1, "wait|s": 2 } } },
  bugs: {},
};

const textOf = (changes: Partial<Model>, source = ""): readonly string[] =>
  parametersText({
    model: { ...model, ...changes },
    file: "models/desk.ts",
    source,
    scenarios: [],
    bugs: [],
    success: null,
    witnesses: [],
    grid: null,
    scenes: null,
    commands: { of: commandLine, again: () => [] },
  });

describe("the parameters on the page of a protocol", () => {
  const alone = [
    "const Parameters = S.Struct({",
    '  "wait|s": int(1, 3),',
    "  /**",
    "   * All |",
    "   * calls.",
    "   */",
    '  twice: int(0, "wait|s"),',
    "});",
  ].join("\n");
  const within = alone
    .replace("const Parameters =", "vocabulary({ parameters:")
    .replace(/;$/, " });");

  it.each([alone, within])("take their meaning from their source comment: %s", (source) => {
    expect(textOf({}, source)).toEqual([
      "### Parameters",
      [
        "| parameter | range | default | meaning |",
        "| --- | --- | --- | --- |",
        "| `calls` | 1..9 | none: set by each scenario |  |",
        "| `wait\\|s` | 1..3 | none: set by each scenario |  |",
        "| `twice` | 0..wait\\|s | the value of `calls` | All \\| calls. |",
      ].join("\n"),
    ]);
  });

  it("show a constant default by its value", () => {
    expect(textOf({ defaults: { twice: () => 1 } })[1]).toContain(
      "| `twice` | 0..wait\\|s | `1` |",
    );
  });

  it("have no meaning column if none has a comment", () => {
    expect(textOf({})[1]).toContain("| parameter | range | default |\n");
  });

  it("come with a `bounds` command over the parameters that the prediction reads", () => {
    const predicts = (given: unknown) => {
      const { "wait|s": wait = 0, twice = 0 } = given as Readonly<Record<string, number>>;
      return wait < twice ? "violated" : "holds";
    };
    expect(textOf({ predicts }).join("\n")).toContain(
      "\nnpx strategos bounds 'd_e*sk' --param 'wait|s=2..3' --param twice=0..2\n",
    );
  });
});
