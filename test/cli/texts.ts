/** A model with eight checks, of which the first needs about 130 MiB above the baseline. */
export const texts: readonly string[] = [
  'import { become, int, Schema as S, vocabulary } from "strategos/model";',
  "const { model, rules } = vocabulary({",
  "  parameters: S.Struct({ most: int(1, 9999) }),",
  "  roles: {",
  "    one: { state: S.Struct({ n: int(0, 9999), text: S.String }), requests: { Add: {} } },",
  "  },",
  "});",
  "const Add = ({ n }, _, { parameters: { most } }) =>",
  "  n < most ? become({ n: n + 1, text: `${n % 10}`.repeat(50_000) + n }) : null;",
  "const others = [1, 2, 3, 4, 5, 6, 7].map((most) => [`few-${most}`, { parameters: { most }, accepts: ['only-witnesses'] }]);",
  "export default model({",
  '  name: "texts", source: "none", population: () => ({ one: 1 }),',
  '  initial: { one: () => [become({ n: 0, text: "" })] },',
  "  rules: { one: rules.one({ Add }) }, properties: {},",
  "  scenarios: { many: { parameters: { most: 75 }, accepts: ['only-witnesses'] }, ...Object.fromEntries(others) }, bugs: {},",
  "});",
];
