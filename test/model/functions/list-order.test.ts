import { expect, it } from "vitest";
import { ignoresListOrder } from "../../../checks/model/functions/syntax/list-order.ts";
import { Sources } from "../../../checks/model/functions/syntax/sources.ts";
import { functionOf } from "./compiled.ts";

const OUTER = `
  let last = 0;
  const rises = (term) => last <= (last = term);
  const count = (list, test) => list.filter(test).length;
  const firstOf = (list) => list[0];
  const isEarly = (_, at) => at < 2;
  function isLate() { return arguments[1] > 2; }
`;
const LISTS = new Map<string, readonly unknown[] | null>([
  ["terms", [0, 1, 2]],
  ["names", ["a", "b"]],
  ["nodes", [{ term: 1 }, { term: 2 }]],
  ["leaders", [null, { term: 1 }]],
  ["history", null],
]);
const ignoresOrder = (body: string): boolean => {
  const predicate = functionOf(`({ ${[...LISTS.keys()].join()} }) => ${body}`, OUTER);
  return ignoresListOrder(new Sources(), predicate, LISTS);
};

it.each([
  "new Set(terms.filter(Boolean)).size <= 1",
  "count(nodes, ({ term }) => term > history[0]) < 2",
  "history.every((name) => [...names, ...terms].includes(name))",
  "Math.max(...nodes.map((node) => node.term)) - Math.min(0, ...terms) < 2",
  "nodes.reduce((sum, { term }) => sum + term, 0) < 9",
  "names.reduce((sum, name) => (name === 'a' ? sum + 1 : sum), 0) < 9",
  "{ let sum = 0; for (const name of names) if (name === 'a') sum++; return sum < 2; }",
  "{ for (const a of nodes) for (const b of nodes) if (a.term > b.term) return false; return true; }",
  "{ return leaders() < 2; function leaders() { return terms.filter(Boolean).length; } }",
  "{ let n = 0; terms.forEach((term) => (n += term)); return n < 2; }",
  "{ let n = 0; nodes.forEach(({ term }) => { if (term > 1) return; n++; }); return n < 2; }",
  "{ let n = 0; for (let i = 0; i < nodes.length; i += 1) n += nodes[i].term; return n < 2; }",
  "{ let n = 0; for (let i = 0; i < history.length; i++) if (terms.includes(history[i])) n++; return n < 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length; i++) if (terms.some((term) => term > terms[i])) n++; return n < 2; }",
  "{ for (let i = 0; i < terms.length; i++) for (let j = 0; j < terms.length; j++) if (i !== j && terms[i] === terms[j]) return false; return true; }",
])("%s ignores the order", (body) => expect(ignoresOrder(body)).toBe(true));

it.each([
  "firstOf(terms) === 1",
  "{ const [first] = new Set(terms); return first === 1; }",
  "terms.find(Boolean) === 1",
  "terms.includes(1, 1)",
  "`${terms}` === history",
  "terms < history",
  "JSON.stringify({ terms }) === history",
  "history.some(() => terms[0])",
  "terms.filter(isEarly).includes(1)",
  "terms.filter(isLate).includes(1)",
  "terms.every(rises)",
  "isEarly(...terms)",
  "names.reduce((sum, name) => sum + name, 0) === history",
  "terms.reduce((sum, term) => (term ? sum + 1 : 0), 0) < 2",
  "{ let latest = 0; for (const term of terms) latest = term; return latest > 0; }",
  "{ let run = 0; for (const term of terms) if (term) run++; else run = 0; return run > 1; }",
  "{ let sum = 0; for (const term of terms) if (sum < 2) sum += term; return sum > 2; }",
  "{ let n = 0; const low = () => n < 2; for (const t of terms) if (low()) n += t; return n > 2; }",
  "{ const copy = []; for (const term of terms) copy.push(term); return copy[0] > 0; }",
  "{ for (const term of terms) { var latest = term; } return latest > 0; }",
  "{ for (const term of terms) if (term) return true; else return false; }",
  "{ for (const leader of leaders) if (leader.term) return true; return false; }",
  "{ function first() { return terms[0]; } return first() > 0; }",
  "{ { function count() { return terms[0]; } } return count(history) > 0; }",
  "{ let n = 0; terms.forEach((term) => { n = term; }); return n > 0; }",
  "{ let n = 0; terms.forEach((term, at) => { n += term * at; }); return n > 0; }",
  "{ let n = 0; terms.forEach((term) => { if (n < 2) n += term; }); return n > 2; }",
  "{ let n = 0; names.forEach(() => { for (const t of terms) { if (t) return; n++; } }); return n > 2; }",
  "{ let n = 0; for (let i = 1; i < terms.length; i++) n += terms[i]; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length - 1; i++) n += terms[i]; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length; i += 2) n += terms[i]; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < names.length; i++) n += terms[i]; return n > 2; }",
  "{ let n = 0; for (let i = 0; n < terms.length; i++) n += terms[i]; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length; i++) if (terms[i]) i = 99; else n++; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length; i++) if (terms[i]) break; else n++; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length; i++) if (terms[i] === history[i]) n++; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length; i++) if (terms[i] === [...new Set(terms)][i]) n++; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length; i++) if (terms[i] === Array.from(new Set(terms))[i]) n++; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length; i++) for (let j = 0; j < terms.length; j++) if (i < j) n += terms[i]; return n > 2; }",
  "{ let n = 0; for (let i = 0; i < terms.length; i++) for (let j = 0; j < names.length; j++) if (i === j) n += terms[i]; return n > 2; }",
])("%s may depend on the order", (body) => expect(ignoresOrder(body)).toBe(false));

it("accepts a sum that is written without +=", () => {
  const isSmall = ({ node }: { node: number[] }) => {
    let sum = 0;
    for (const value of node) sum = sum + value;
    return sum < 9;
  };
  expect(ignoresListOrder(new Sources(), isSmall, new Map([["node", [0, 1]]]))).toBe(true);
});
