/** Rewrites the text of a model as coverage tools and compilers do, and loads it. */
import { compileFunction } from "node:vm";
import { build } from "rolldown";
import { type BabelNode, parseModule } from "../../checks/base/host/syntax.ts";
import * as language from "../../models/language/protocol.ts";

/** Istanbul's accessor replaces itself at its first call. */
const COVERAGE = `
  function cov_1() {
    var actualCoverage = {
      path: "model.js", statementMap: {}, fnMap: {}, branchMap: {}, s: [0], f: [0], b: [[0, 0]],
    };
    cov_1 = function () { return actualCoverage; };
    return actualCoverage;
  }
  cov_1();
`;

/** Adds counters in the forms that Istanbul gives them. */
export const instrument = (text: string): string => {
  const before = Array.from({ length: text.length + 1 }, () => "");
  const after = [...before];
  const wrap = ({ start, end }: BabelNode, opening: string, closing = ""): void => {
    before[start] += opening;
    after[end] = closing + after[end];
  };

  for (const node of parseModule(text)!.nodes) {
    if (node.type === "BlockStatement")
      for (const statement of node.body) wrap(statement, "cov_1().s[0]++;");
    if (node.type === "VariableDeclarator" && node.init) wrap(node.init, "(cov_1().s[0]++, ", ")");
    if (node.type === "IfStatement") wrap(node.consequent, "{ cov_1().b[0][0]++;", "}");
    if (node.type === "LogicalExpression" || node.type === "ConditionalExpression")
      wrap(node.right ?? node.alternate, "(cov_1().b[0][1]++, ", ")");
    if (node.type === "ArrowFunctionExpression" && node.body.type !== "BlockStatement") {
      const start = node.body.extra?.parenStart ?? node.body.start;
      wrap({ start, end: node.end }, "{ cov_1().f[0]++; return ", "; }");
    }
  }
  return COVERAGE + before.map((opening, at) => after[at] + opening + text.charAt(at)).join("");
};

/** Compiles to ES2015, which lacks `?.`, `??` and the spread of records. */
export const lower = async (text: string): Promise<string> => {
  const { output } = await build({
    input: "model.js",
    plugins: [
      {
        name: "model",
        resolveId: (id) => (id === "model.js" ? id : null),
        load: (id) => (id === "model.js" ? text : null),
      },
    ],
    transform: { target: "es2015" },
    output: { format: "iife" },
    write: false,
  });
  return output[0].code;
};

/** Runs a script that reads `language`, and assigns its model to `result.model`. */
export const modelIn = (text: string): language.Model => {
  const result: { model?: language.Model } = {};
  compileFunction(text, ["language", "result"])(language, result);
  return result.model!;
};
