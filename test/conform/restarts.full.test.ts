/** Conformance tests for nodes that crash and restart. */
import { describe, expect, it } from "vitest";
import { conform, UsageError } from "../../checks/index.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import { differenceText } from "../../checks/reports/conform/difference-text.ts";
import type { Faults, Model } from "../../models/language/protocol.ts";
import { keepers, keepersAdapter, type File, type RestartBehaviour } from "./keepers.ts";
import { askers, differenceIn, questions, withBug } from "./toys.ts";
import { pairsOfWorlds } from "./worlds.ts";

const crashes: Faults = { crash: { keeper: 1 }, restart: 1 };
const powerLoss: Faults = { powerLoss: 1, restart: 1 };
const both: Faults = { crash: 1, powerLoss: 1, restart: 2 };
const most: Faults = { crashMidStep: 1, powerLoss: 1, restart: 2, suspect: 1, drop: 1 };

const worlds: readonly (readonly [string, number, Model])[] = [
  ["no faults", 50, keepers({}, 2)],
  ["a crash", 83, keepers({ faults: crashes }, 2)],
  ["crashes", 83, keepers({ faults: { crash: { keeper: 2 }, restart: 2 } }, 2)],
  ["links are reset", 83, keepers({ faults: { crash: 2, restart: 2 }, resetsLinks: true }, 2)],
  ["a power loss", 84, keepers({ faults: powerLoss }, 2)],
  ["a power loss or a crash", 47, keepers({ faults: both })],
  ["a crash in mid-step", 76, keepers({ faults: { crashMidStep: 2, restart: 2 } }, 2)],
  ["lost messages", 85, keepers({ faults: { ...crashes, drop: 2, duplicate: 1 } }, 2)],
  ["partitions", 83, keepers({ faults: { ...crashes, oneWay: 1, partition: 1 } }, 2)],
  [
    "a perfect failure detector",
    47,
    keepers({ faults: { ...both, suspect: 1 }, perfect: ["Silence"] }),
  ],
  [
    "a partition detector",
    37,
    keepers({ faults: { ...crashes, oneWay: 1 }, silence: ["Silence"] }),
  ],
  ["registers", 84, keepers({ network: "latest", faults: powerLoss }, 2)],
  ["queues", 70, keepers({ network: { Count: "fifo", Back: "fifo" }, faults: powerLoss }, 2)],
  ["queues that wait", 70, keepers({ network: "queue", faults: powerLoss }, 2)],
  ["initially down", 57, keepers({ faults: { restart: 1 }, down: ["keeper"] }, 2)],
  ["initially partitioned", 20, keepers({ apart: ["keeper"] }, 2)],
  ["partitioned, then healed", 50, keepers({ apart: ["keeper"], faults: { oneWay: 1 } }, 2)],
  ["many kinds of faults", 46, keepers({ faults: most, perfect: ["Silence"] })],
];

describe("with restarts, the compared (state, event) pairs match a brute-force enumeration", () => {
  it.each(worlds)("%s: %i", async (_, expected, model) => {
    const counted = pairsOfWorlds(instanceOf(model, {})).size;
    const { verdict, pairs } = await conform(model, keepersAdapter());
    expect([verdict, pairs, pairs]).toEqual(["conforms-within-bounds", counted, expected]);
  });

  it("random runs find no difference under all kinds of faults", async () => {
    const faults = { ...most, ...both, partition: 1, duplicate: 1 };
    const model = keepers({ faults, perfect: ["Silence"] }, 3, 2);
    const { verdict, pairs } = await conform(model, keepersAdapter(), { random: { runs: 300 } });
    expect(verdict).toBe("no-difference-found");
    expect(pairs).toBeGreaterThan(3_000);
  });
});

const zero = { count: 0, disk: 0 };
const asFile = ({ count, disk }: File, loss: string): File =>
  loss === "nothing" ? { count, disk } : { count: disk, disk };
const add = "keeper request Add";

describe("a restart bug in the implementation", () => {
  it.each<[string, Partial<RestartBehaviour>, Faults, readonly string[], object]>([
    [
      "it loses all durable state",
      { finds: () => zero },
      crashes,
      [],
      { event: { kind: "request", tag: "Add" }, fields: ["durable.count"] },
    ],
    [
      "it keeps fields that were only in memory",
      { remembers: (seen) => seen },
      crashes,
      [add, "watcher deliver Count", "keeper deliver Seen", "keeper crash"],
      { fields: ["state.seen"], before: { seen: true } },
    ],
    [
      "it sends nothing on restart",
      { says: () => null },
      crashes,
      ["keeper crash"],
      { fields: ["sends"], expected: { sends: [{ to: "watcher", tag: "Back" }] } },
    ],
    [
      "it sends another payload",
      { says: (count) => count >> 1 },
      crashes,
      [add, "keeper crash"],
      { fields: ["sends"], actual: { sends: [{ payload: { count: 0 } }] } },
    ],
    [
      "it sends another payload after a crash in mid-step",
      { says: (count) => count >> 1 },
      { crashMidStep: 1, restart: 1 },
      [add],
      { fields: ["sends"], before: { count: 1 } },
    ],
    [
      "it keeps writes that had not reached the disk",
      { finds: (file) => file },
      both,
      [add, "keeper power-loss"],
      { fields: ["state.count", "sends", "durable.count"], before: zero },
    ],
    [
      "it loses writes that had reached the disk",
      { finds: (file, loss) => (loss === "nothing" ? file : zero) },
      both,
      [add, "keeper timer Sync", "keeper power-loss"],
      { fields: ["state.count", "state.disk", "sends", "durable.count", "durable.disk"] },
    ],
  ])("%s", async (_, behaviour, faults, path, difference) => {
    const model = keepers({ faults }, 2);
    const restart = { event: { kind: "restart", tag: "Restart", from: null, payload: {} } };
    for (const options of [{}, { random: { runs: 300 } }])
      expect(await differenceIn(model, keepersAdapter(behaviour), options)).toMatchObject({
        node: "keeper",
        path,
        ...(path.length === 0 ? {} : restart),
        ...difference,
      });
  });

  it("is found even if it appears only at the next restart", async () => {
    const model = keepers({ faults: crashes });
    const once = keepersAdapter({
      finds: (file, loss, starts) => (starts === 0 ? asFile(file, loss) : zero),
    });
    expect(await differenceIn(model, once)).toMatchObject({
      event: { tag: "Restart" },
      fields: ["durable.count"],
      durable: { actual: zero },
      path: [add, "keeper crash"],
    });
    const drawn = await differenceIn(model, once, { random: { runs: 300 } });
    expect(drawn?.fields).toContain("durable.count");
  });

  it("is reported with the Restart rule and its source line", async () => {
    const silent = keepersAdapter({ says: () => null });
    const { difference } = await conform(keepers({ faults: crashes }), silent);
    expect(difference).toMatchObject({ rule: "keeper.Restart", enabled: true, told: [] });
    expect(difference?.source).toMatch(/keepers\.ts:\d+$/);
  });

  it("is described in the text report", async () => {
    const adapter = keepersAdapter({ finds: (file) => file });
    const { difference } = await conform(keepers({ faults: powerLoss }), adapter);
    const text = differenceText(difference!, false);
    expect(text.join("\n")).toMatch(
      /2 +↯ +FAULT: keeper loses power and its unsynced state[^]*then keeper restarts +\S+:\d+\n/,
    );
    expect(text).toContain(
      "  model            {count: 0, disk: 0, seen: false}, sends Back {count: 0} to watcher",
    );
  });

  it("is found only by random runs if it needs a restart off the shortest path", async () => {
    const twice: Partial<RestartBehaviour> = {
      finds: (file, loss, starts) =>
        loss === "unsynced" && starts === 1 ? zero : asFile(file, loss),
    };
    const model = keepers({ faults: both });
    expect(await differenceIn(model, keepersAdapter(twice))).toBeNull();
    const path = [add, "keeper timer Sync", "keeper crash", "keeper restart Restart"];
    expect(
      await differenceIn(model, keepersAdapter(twice), { random: { runs: 300 } }),
    ).toMatchObject({
      event: { tag: "Restart" },
      path: [...path, "keeper power-loss"],
    });
  });

  it("is found only by random runs if it follows a restart into the same state", async () => {
    const dazed = withBug(keepersAdapter(), "keeper", (good, event) => good.take(event), dazing);
    const model = keepers({ faults: crashes });
    expect(await differenceIn(model, dazed)).toBeNull();
    const path = ["keeper crash", "keeper restart Restart"];
    const differing = {
      path,
      event: { tag: "Add" },
      fields: ["state.count", "sends", "durable.count"],
    };
    expect(await differenceIn(model, dazed, { random: { runs: 300 } })).toMatchObject(differing);
  });
});

/** Makes a node ignore all events after a restart. */
const dazing: Parameters<typeof withBug>[3] = (good) => ({
  restarted: (loss: "nothing" | "unsynced") => ({ ...good.restarted!(loss), take: () => [] }),
});

describe("a false suspicion", () => {
  it("reaches the implementation as an ordinary timer expiry", async () => {
    const model = keepers({ faults: { suspect: 1 }, perfect: ["Silence"] });
    const deaf = withBug(keepersAdapter(), "watcher", (good, event) =>
      event.tag === "Silence" ? [] : good.take(event),
    );
    for (const options of [{}, { random: { runs: 50 } }])
      expect(await differenceIn(model, deaf, options)).toMatchObject({
        event: { kind: "timer", tag: "Silence" },
        fields: ["state.alone"],
        path: [],
      });
  });

  it("is a step of the path to a later difference", async () => {
    const model = keepers({ faults: { suspect: 1 }, perfect: ["Silence"] });
    const sulking = withBug(keepersAdapter(), "watcher", (good, event) =>
      (good.state() as { alone: boolean }).alone ? [] : good.take(event),
    );
    for (const options of [{}, { random: { runs: 50 } }]) {
      const difference = await differenceIn(model, sulking, options);
      expect(difference).toMatchObject({ event: { tag: "Count" } });
      expect(difference?.path.toSorted()).toEqual([add, "watcher suspect Silence"]);
    }
  });
});

describe("conform", () => {
  it("rejects an implementation without restarted(), even if no field is durable", async () => {
    const model = keepers({ faults: crashes });
    const role = { ...model.vocabulary.roles["keeper"]!, durable: [], unsynced: {} };
    const roles = { ...model.vocabulary.roles, keeper: role };
    const vocabulary = { ...model.vocabulary, roles };
    const never = withBug(
      keepersAdapter(),
      "keeper",
      (good, event) => good.take(event),
      () => ({ restarted: undefined }),
    );
    await expect(conform({ ...model, vocabulary }, never)).rejects.toThrow(
      "the implementation of role keeper has no restarted(), and the scenario restarts it",
    );
  });

  const refused = async (model: Model, message: string): Promise<void> => {
    const asked = conform(model, askers);
    await expect(asked).rejects.toThrow(UsageError);
    await expect(asked).rejects.toThrow(message);
  };

  it("rejects a model with joint (multi-node) steps", async () => {
    const joint = { Meet: { role: "asker", with: "answerer", rule: () => null } };
    await refused(
      { ...questions(1), joint },
      "questions has joint steps of several nodes (Meet), but an implementation handles " +
        "one event at one node: nothing is compared",
    );
  });

  it("rejects roles that can restart in several states", async () => {
    const [asked] = questions(1, 1, 1).initial["asker"]!({} as never);
    const model = questions(1, 1, 1);
    const other = { ...asked!, state: { phase: "idle", got: new Set(["answerer"]) } };
    await refused(
      { ...model, initial: { ...model.initial, asker: () => [asked!, other] } },
      "role asker can restart in 2 states, but an implementation only in one",
    );
  });
});
