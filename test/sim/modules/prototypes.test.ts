import { createRequire } from "node:module";
import { expect, test } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";
import { entryOf, resultOf } from "./project.ts";

/** Taken before a search hides the hints. */
// oxlint-disable-next-line unbound-method
const { toString } = Function.prototype;

const FILL = `for (const name of ["b", "2", "a", "1"]) C.prototype[name] = () => name;`;

test.each([
  ["main.cjs", true, "class C {\n}"],
  ["main.cjs", true, "class C {\r\n}"],
  ["main.cjs", true, "const C = class extends Map {\n}"],
  ["main.cjs", true, "const C = class Named {\n}"],
  ["main.mjs", true, "await null; export class C {\n m() {} }"],
  ["main.ts", true, "export class C<T> {\n m(_: T) {} }"],
  ["main.cjs", false, "class C { m() {} }"],
  ["main.cjs", false, "class D {\n}; const C = D"],
  ["main.cjs", false, "const C = class extends {\n base: Map }.base {}"],
])("a class that a loop fills in %s has the hint, %s: %j", async (file, isHinted, declaration) => {
  const ending = file === "main.cjs" ? "module.exports = C" : "export default C";
  const C = await resultOf({ [file]: `${declaration};\n${FILL}\n${ending}` });
  expect(toString.call(C).includes("static{")).toBe(isHinted);
});

test("a module with a hinted class sees what it sees on Node", async () => {
  const entry = entryOf({
    "main.cjs": `const seen = [];
      const spy = { get: (_, trap) => (...args) => (seen.push(trap), Reflect[trap](...args)) };
      function Base() {}
      Base.prototype = new Proxy({ set a(_) { seen.push("setter"); } }, new Proxy({}, spy));
      const create = () => {
        const C = class extends Base {
          ["first"]() {}
          static early = seen.push(this.name);
          static { seen.push(new Error().stack.split("\\n")[1].match(/:\\d+:\\d+/)[0]); }
        };
        return C;
      };
      const C = create();
      ${FILL}
      const text = \`class C {
      }\`; /* class C {
      */ // class C {
      const keys = [C, C.prototype].map(Reflect.ownKeys);
      module.exports = [[...seen], keys, text, String(C), String(create), String(Map), new C().b()];`,
  });
  const simulated = await inHost(async (host) => (await host.import(entry)).default);
  expect(simulated).toEqual(createRequire(import.meta.url)(entry));
  expect(Reflect.get(Function.prototype, "toString")).toBe(toString);
});

test("a syntax error below such a class keeps its line", async () => {
  const entry = entryOf({ "main.cjs": `class C {\n}\n${FILL}\nlet let;` });
  const { problem } = await faultFreeReport((host) => host.import(entry));
  expect(problem?.source).toMatch(/main\.cjs:4$/);
});

test("no state of a module reaches another host, life or run", async () => {
  const entry = entryOf({
    "main.cjs": `const order = (exports.order = ["main"]);
      const [library, data] = [require("./library.cjs"), require("./data.json")];
      order.push("loaded");
      const { C, next, word } = library;
      exports.state = [order, next(), C.count++, new C().a(), word.exec("x y")[0], library.mark,
        data.list.push(0)];
      C.prototype.a = () => "patched";
      library.mark = 1;`,
    "library.cjs": `require("./main.cjs").order.push("library");
      class C {
        static count = 0;
      }
      ${FILL}
      let n = 0;
      module.exports = { C, next: () => n++, word: /\\w/g, mark: 0 };`,
    "data.json": `{ "list": [] }`,
  });
  const [states, lives] = [new Set<string>(), new Set<string>()];
  const hosts = world((w) => {
    for (const name of ["a", "b"])
      w.host(name, async (host) => {
        states.add(JSON.stringify((await host.import(entry)).state));
        lives.add(`${name} ${host.life}`);
        await host.sleep(10);
      });
  });
  await simulate(hosts, { faults: { crash: 1 }, runs: 30 });
  expect([...states]).toEqual([`[["main","library","loaded"],0,0,"a","x",0,1]`]);
  expect(lives.size).toBe(4);
});
