/** The store with promises, slow callbacks, and writes that fail. */
import { describe, expect, it } from "vitest";
import type { ConsensusNode } from "../../../checks/sim.ts";
import { type Change, searchPrimary } from "./primary.ts";

/** n2 and n3 each ask n1 once for a lock, `gap` ms apart. n1 checks it, awaits `work`, and sets it. */
const locking =
  (gap: number, work: (node: ConsensusNode) => unknown): Change =>
  (node, base) => {
    let holder: string | null = null;
    if (node.id !== "n1")
      setTimeout(() => node.send("n1", "lock"), node.id === "n2" ? 100 : 100 + gap);
    return {
      async receive(from, message) {
        if (message !== "lock") return base.receive(from, message);
        if (holder !== null) return;
        await work(node);
        if ((holder ??= from) !== from) throw new Error("two holders");
      },
    };
  };

describe("check, await, set", () => {
  const faults = { crash: 0, partition: 0, pause: 0, drop: 0, duplicate: 0 };
  const options = { faults, duration: 300, delays: [30] };

  it.for<[string, (node: ConsensusNode) => unknown]>([
    ["a write", (node) => node.asyncStorage.set("holder", 1)],
    ["a read", (node) => node.asyncStorage.get("holder")],
    ["a slow callback", (node) => node.slow(() => {})()],
  ])("fails around %s", async ([, work]) => {
    const { reason } = await searchPrimary(locking(10, work), options, { runs: 100 });
    expect(reason).toContain("two holders");
  });

  it("passes around the instant store, which the pass names", async () => {
    const work = async (node: ConsensusNode) => node.storage.set("holder", 1);
    const { verdict, assumptions } = await searchPrimary(locking(10, work), options);

    expect(verdict).toBe("nothing-found");
    expect(assumptions.join()).toContain("use node.asyncStorage");
  });
});

/** Runs `scene` at each start of n2, and returns what it has noted. */
const notesOf = async (
  deviations: string,
  scene: (node: ConsensusNode, note: (value: unknown) => void) => Promise<unknown>,
) => {
  let notes: unknown[] = [];
  const change: Change = (node) => {
    if (node.id === "n2") void scene(node, (value) => void notes.push(value));
    return {};
  };
  const options = { setup: () => void (notes = []), faults: { diskError: { n2: 1 } } };
  const { verdict } = await searchPrimary(change, options, { replay: `v5; 1; ${deviations}` });
  return [verdict, ...notes];
};

it("calls for one key keep their order, and others overtake them", async () => {
  const notes = await notesOf("call n2 #1=50", async ({ asyncStorage: { get, set } }, note) => {
    const value = [1];
    void set("a", value).then(() => note("a"));
    value.push(2);
    void set("b", 1).then(() => note("b"));
    note(await get("a"));
  });
  expect(notes).toEqual(["nothing-found", "b", "a", [1]]);
});

it.for([
  [1, undefined],
  [2, "written"],
])("a crash at its opportunity %i leaves of a pending write: %s", async ([index, kept]) => {
  const notes = await notesOf(`after n2 #${index}=crash 5`, async (node, note) => {
    if (node.host.life > 0) return note(node.storage.get("a"));
    await node.asyncStorage.set("a", "written");
    note("resolved");
  });
  expect(notes).toEqual(["nothing-found", kept]);
});

describe.for(["storage", "asyncStorage"] as const)("a failed write to node.%s", (store) => {
  it.for([
    ["EIO", 1],
    ["ENOSPC", undefined],
  ])("with %s leaves %s", async ([code, kept]) => {
    const notes = await notesOf(`io n2 #1=diskError ${code}`, async (node, note) => {
      try {
        await node[store].set("a", 1);
      } catch (error) {
        note((error as NodeJS.ErrnoException).code);
      }
      note(node.storage.get("a"));
    });
    expect(notes).toEqual(["nothing-found", code, kept]);
  });

  it("crashes a node that does not catch it", async () => {
    const notes = await notesOf("io n2 #1=diskError EIO", async (node, note) => {
      note(node.host.life);
      await node[store].set("a", 1);
    });
    expect(notes).toEqual(["nothing-found", 0, 1]);
  });
});

it("finds a leader that ignores a failed write, but only if the user allows that fault", async () => {
  const change: Change = (node) => ({
    async propose(command) {
      try {
        node.storage.set("log", [...node.applied(), command]);
      } catch {}
      node.apply(command);
    },
  });
  const search = (diskError: number) =>
    searchPrimary(change, { faults: { diskError }, duration: 300 }, { runs: diskError ? 600 : 30 });

  expect((await search(20)).property).toBe("agreement");
  expect((await search(0)).assumptions.join()).toContain("allow the fault `diskError`");
});
