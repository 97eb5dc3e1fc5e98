/** Tests the inputs of `linearize` that need a process of their own: pipes and modules. */
import { expect, it } from "vitest";
import { call, reads, writes } from "../cli/histories.ts";
import { Project } from "../docs/project.ts";

it("linearize reads standard input and other pipes, also with gzip", async () => {
  const project = new Project();
  project.write("stale.jsonl", [...writes("ann", 1), ...reads("bob", 2)].join("\n"));
  const results = await project.run([
    "strategos linearize --json - < stale.jsonl",
    "gzip < stale.jsonl | strategos linearize --json -",
    "cat stale.jsonl | strategos linearize --json /dev/stdin",
  ]);
  for (const { status, text } of results)
    expect([status, JSON.parse(text).histories]).toMatchObject([1, [{ verdict: "no" }]]);
});

it("linearize checks an object of the user's own, and writes a test that imports it", async () => {
  const project = new Project();
  const stack = `export default {
    initial: [] as number[],
    apply: (items: number[], call: { do: string; item: number }) =>
      call.do === "push" ? { state: [call.item, ...items], answer: null } : { state: items.slice(1), answer: items[0] ?? null },
  };`;
  const pushes = [1, 2].flatMap((item) => call("ann", { do: "push", item }, null));
  project.write("stack.ts", stack);
  project.write("empty.ts", "export const stack = 1;");
  project.write("lifo.jsonl", [...pushes, ...call("bob", { do: "pop" }, 2)].join("\n"));
  project.write("fifo.jsonl", [...pushes, ...call("bob", { do: "pop" }, 1)].join("\n"));
  const [checked, tested, refused] = await project.run([
    "strategos linearize lifo.jsonl fifo.jsonl --object stack.ts --out kept",
    "vitest run kept",
    "strategos linearize lifo.jsonl --object empty.ts",
  ]);
  expect(checked?.text).toMatch(
    /lifo.jsonl: the history is linearizable \(own object[^]*fifo.jsonl: the history is not linearizable/,
  );
  expect(tested).toMatchObject({ status: 0, text: expect.stringContaining("1 passed") });
  expect(refused).toMatchObject({
    status: 2,
    text: expect.stringContaining("empty.ts exports no object"),
  });
});
