/**
 * Random JavaScript over a replica's state and a message, from a typed grammar. In a template, `<n>` stands
 * for an expression of the type `n`, and `<b x:v>` for a Boolean one in which `x` is a vote.
 */
import type { Prng } from "../fuzz/prng.ts";

/**
 * The types: a number `n`, Boolean `b`, text `t`, id `i` and vote `v`; lists, sets and iterators of these,
 * such as `ns`, `nset` and `niter`; a `map` from ids to numbers; a `record` of numbers; a statement `do`.
 */
type Grammar = Readonly<Record<string, readonly string[]>>;

const LEAVES: Grammar = {
  n: ["0", "1", "2", "-1", "node.view", "event.vote.view", "node.votes.size", "(node.note ?? 2)"],
  b: ["true", "(event.from === context.self)", "('note' in node)", "(node.view > 0)"],
  t: ["'a'", "'b'", "event.vote.value"],
  i: ["event.from", "context.self", "event.vote.by"],
  v: ["event.vote"],
  ns: ["node.log", "[]", "[1, 0]", "[...node.seen]", "[...node.latest.values()]"],
  vs: ["[...node.votes]", "[event.vote]"],
  is: ["context.peers", "[...node.ids]"],
  nset: ["node.seen", "new Set()"],
  vset: ["node.votes"],
  iset: ["node.ids"],
  niter: ["node.seen.values()", "node.latest.values()"],
  map: ["node.latest", "new Map()"],
  record: ["node.scores", "({ a: 1 })"],
  do: ["sum++;", "list.push(sum);", "set.add(sum);", "list = alias;"],
};

const picksOf = (type: string) => [
  `(<b> ? <${type}> : <${type}>)`,
  `(<${type}s>[0] ?? <${type}>)`,
  `(<${type}s>.at(<n>) ?? <${type}>)`,
  `(<${type}s>.find((x) => <b x:${type}>) ?? <${type}>)`,
  `(<${type}s>.findLast((x) => <b x:${type}>) ?? <${type}>)`,
  `<${type}s>.reduce((x, y) => (<b x:${type} y:${type}> ? y : x), <${type}>)`,
  `<${type}s>.reduceRight((x, y) => (<b x:${type} y:${type}> ? y : x), <${type}>)`,
  `(<${type}set>.values().next().value ?? <${type}>)`,
  `(([, x = <${type}>]) => x)(<${type}s>)`,
];

const listsOf = (type: string) => [
  `[<${type}>, ...<${type}s>]`,
  `[...<${type}set>]`,
  `(<b> ? <${type}s> : <${type}s>)`,
  `<${type}s>.filter((x, y) => <b x:${type} y:n>)`,
  `<${type}s>.flatMap((x) => (<b x:${type}> ? [x, <${type}>] : []))`,
  `<${type}s>.concat(<${type}s>)`,
  `<${type}s>.slice(<n>, <n>)`,
  `<${type}s>.toReversed()`,
  `<${type}s>.toSpliced(<n>, <n>, <${type}>)`,
  `<${type}s>.with(<n>, <${type}>)`,
];

const setsOf = (type: string) => [
  `new Set(<${type}s>)`,
  `new Set(<${type}set>).add(<${type}>)`,
  `add(<${type}set>, <${type}>)`,
  `remove(<${type}set>, <${type}>)`,
  ...["union", "intersection", "difference", "symmetricDifference"].map(
    (name) => `<${type}set>.${name}(<${type}set>)`,
  ),
];

const FORMS: Grammar = {
  n: [
    ...picksOf("n"),
    ...["+", "-", "||", "&&"].map((operator) => `(<n> ${operator} <n>)`),
    ...["ns", "vs"].map((type) => `<${type}>.length`),
    ...["nset", "vset", "iset", "map"].map((type) => `<${type}>.size`),
    "<v>.view",
    "(- <n>)",
    "Math.floor(<n> / 2)",
    "Math.max(<n>, ...<ns>)",
    "(<map>.get(<i>) ?? <n>)",
    "(<record>[<t>] ?? <n>)",
    "<is>.indexOf(<i>)",
    "<ns>.lastIndexOf(<n>)",
    "<vs>.findIndex((x) => <b x:v>)",
    "<vs>.findLastIndex((x) => <b x:v>)",
    "<niter>.reduce((x, y) => <n x:n y:n> % 4, 0)",
    "(highest(<vset>, (x) => x.view, (x) => x) ?? -1)",
    "match(<v>).with({ view: 0 }, () => <n>).with({ value: 'a' }, () => <n>).otherwise(() => 2)",
  ],
  b: [
    ...["<", ">=", "==="].map((operator) => `(<n> ${operator} <n>)`),
    ...["v", "ns", "nset", "map", "record"].map((type) => `equal(<${type}>, <${type}>)`),
    ...["n", "v", "i"].map((type) => `<${type}set>.has(<${type}>)`),
    "(!<b>)",
    "(<b> && <b>)",
    "(<b> || <b>)",
    "(<t> !== <t>)",
    "(<i> < <i>)",
    "(<t> in <record>)",
    "<ns>.includes(<n>)",
    "<vs>.some((x) => <b x:v>)",
    "<niter>.every((x) => <b x:n>)",
    ...["isSubsetOf", "isSupersetOf", "isDisjointFrom"].map((name) => `<nset>.${name}(<nset>)`),
    "atLeast(<n>, <vset>, <t>)",
    "atLeast(2, event.proof, { view: <n> })",
    "atLeastVoters(2, <vset>, (x) => x.view >= <n>)",
    "hasVoted(<vset>, <i>, { view: <n> })",
  ],
  t: ["<v>.value", "`${<n>}:${<t>}`", "<ns>.join()", "JSON.stringify(<record>)"],
  i: [...picksOf("i"), "<v>.by", "leaderOf(Math.abs(<n>), context.nodes.replica)"],
  v: [...picksOf("v"), "({ ...<v>, view: <n> })", "({ ...<v>, ...(<b> && { value: <t> }) })"],
  ns: [
    ...listsOf("n"),
    "<vs>.map((x) => <n x:v>)",
    "<ns>.toSorted((x, y) => x - y)",
    "Object.values(<record>)",
    "<niter>.toArray()",
    "Array.from(<vset>, (x, y) => <n x:v y:n>)",
  ],
  vs: [...listsOf("v"), "<vs>.toSorted((x, y) => y.view - x.view)", "<vs>.map((x) => <v x:v>)"],
  is: [...listsOf("i"), "<vs>.map(({ by }) => by)", "[...<map>.keys()]"],
  nset: [...setsOf("n"), "new Set(<niter>)"],
  vset: [...setsOf("v"), "dropVotes(<vset>, { view: <n> })"],
  iset: setsOf("i"),
  niter: [
    "<ns>.values()",
    "<niter>.filter((x) => <b x:n>)",
    "<niter>.map((x) => <n x:n>)",
    "<niter>.flatMap((x) => <nset x:n>)",
    "<niter>.take(<n>)",
    "<niter>.drop(<n>)",
  ],
  map: [
    "put(<map>, <i>, <n>)",
    "remove(<map>, <i>)",
    "new Map(<vs>.map((x) => [x.by, <n x:v>]))",
    "new Map([...<map>, ...<map>])",
    "new Map([...<map>].filter(([x, y]) => <b x:i y:n>))",
  ],
  record: [
    "({ ...<record>, [<t>]: <n> })",
    "Object.assign({}, <record>, <record>)",
    "Object.fromEntries(<vs>.map((x) => [x.value, <n x:v>]))",
  ],
  do: [
    "sum += <n>;",
    "sum ||= <n>;",
    "alias.push(...<ns>);",
    "alias = <b> ? list : [<n>];",
    "list.reverse();",
    "alias.unshift(...<ns>);",
    "sum += alias.pop() ?? 3;",
    "sum += list.shift() ?? 3;",
    "list.push(...alias.splice(<n>, <n>, <n>));",
    "alias.fill(<n>, <n>);",
    "alias.copyWithin(<n>, <n>);",
    "set.clear();",
    "sum += table.getOrInsert(<i>, <n>);",
    "table.set(<i>, (table.get(<i>) ?? 0) + 1);",
    "(groups[<t>] ??= []).push(<n>);",
    "if (set.delete(<n>)) <do>",
    "if (<b>) { <do> <do> } else { <do> }",
    "if (<b>) return <n>;",
    "if (<b> && <b>) throw new Error('no');",
    "for (const x of <vs>) { <do x:v> if (<b x:v>) break; }",
    "for (const [x, y] of <map>) { if (<b y:n>) continue; <do x:i y:n> }",
    "for (let x = 0; x < Math.min(3, <n>); x++) { <do x:n> }",
    "<vs>.forEach((x) => { <do x:v> });",
    "switch (<n>) { case 0: <do> case 1: <do> break; default: <do> }",
    "{ const x = <niter>; <do> list.push(...x); }",
  ],
};

/** Statements change these variables, two of which may be the same list. */
const BLOCK =
  "{ let sum = node.view, list = [], alias = [...node.log]; " +
  "const set = new Set(), table = new Map(node.latest), groups = {}; " +
  "<do> <do> <do> return [sum, list, alias, set, [...table], groups]; }";
const BLOCK_VARIABLES = [
  ["sum", "n"],
  ["list", "ns"],
  ["set", "nset"],
  ["table", "map"],
] as const;

/** A list is also joined, since only that shows its order. */
const RESULTS = ["<n>", "<b>", "<t>", "<v>", "<vset>", "<map>", "<record>", "<ns>.join()"];

type Scope = readonly (readonly [name: string, type: string])[];

/** Returns the text of a function of a state, an event and a context. */
export const randomProgram = (prng: Prng): string => {
  let count = 0;
  const draw = (type: string, depth: number, scope: Scope): string => {
    if (depth > 0) return fill(prng.pick(FORMS[type]!), depth, scope);
    const variables = scope.flatMap(([name, own]) => {
      if (own === "v" && type === "n") return `${name}.view`;
      if (own === "n" && type === "b") return `(${name} > 0)`;
      return own === type ? name : [];
    });
    return prng.pick(variables.length > 0 && prng.chance(0.75) ? variables : LEAVES[type]!);
  };
  const fill = (template: string, depth: number, scope: Scope): string => {
    const suffix = count++;
    return template.replaceAll(/<(\w+)((?: [xy]:\w+)*)>|\b[xy]\b/g, (whole, type, bound) => {
      if (type === undefined) return `${whole}${suffix}`;
      const added = [...String(bound).matchAll(/([xy]):(\w+)/g)].map(
        ([, name, own]) => [`${name}${suffix}`, own!] as const,
      );
      return draw(type, depth - 1 - Number(prng.chance(0.3)), [...scope, ...added]);
    });
  };

  const body = prng.chance(0.4) ? fill(BLOCK, 3, BLOCK_VARIABLES) : fill(prng.pick(RESULTS), 4, []);
  return `(node, event, context) => ${body}`;
};
