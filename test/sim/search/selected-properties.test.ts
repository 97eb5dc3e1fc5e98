/** A search for certain properties notes uncaught errors, and goes on. */
import { describe, expect, it } from "vitest";
import { NO_UNCAUGHT_ERROR } from "../../../checks/results/constants.ts";
import { simulate, world } from "../../../checks/sim.ts";

const PROPERTY = "no lost update";
const SELECTED = { properties: [PROPERTY], runs: 200 };

/** @param patience the ms after which the probe throws. */
const counting = (patience: number, isAtomic: boolean) =>
  world((w) => {
    let count = 0;
    let finished = 0;
    const db = {
      get: () => count,
      set: (value: number) => void (count = value),
      add: () => count++,
    };
    w.host("probe", async (host) => {
      await host.remote("db", db).get();
      if (w.now > patience) throw new Error("slow health check");
    });
    for (const [name, start] of Object.entries({ a: 100, b: 120 }))
      w.host(name, { start }, async (host) => {
        const remote = host.remote("db", db);
        await (isAtomic ? remote.add() : remote.set((await remote.get()) + 1));
        finished++;
      });
    w.always(PROPERTY, () => finished < 2 || count === 2);
  });

describe.for([
  ["some runs", 3],
  ["every run", 0],
] as const)("with an unrelated error in %s", ([, patience]) => {
  it("the violation is found, and its token replays it without the selection", async () => {
    const subject = counting(patience, false);
    const { property, schedule, warnings } = await simulate(subject, SELECTED);

    expect(property).toBe(PROPERTY);
    expect(warnings).toEqual([expect.stringContaining("probe throws Error: slow health check")]);
    expect((await simulate(subject, { replay: schedule!.token })).property).toBe(PROPERTY);
  });

  it("a search without a violation is open, and gives a token for the error", async () => {
    const subject = counting(patience, true);
    const { property, properties, refused = [] } = await simulate(subject, SELECTED);
    const [, replay] = /"(v6; .*?)"/.exec(refused[0]!.text)!;

    expect(property).toBeNull();
    expect(refused[0]).toMatchObject({ kind: "unrelated-error", conclusion: "incomplete" });
    expect(properties.at(-1)).toMatchObject({ name: NO_UNCAUGHT_ERROR, status: "unknown" });
    const replayed = await simulate(subject, { properties: [PROPERTY], replay: replay! });
    expect(replayed.property).toBe(NO_UNCAUGHT_ERROR);
  });
});

it("lists only the selected failures", async () => {
  const { failures } = await simulate(counting(3, false), { ...SELECTED, failures: 2 });
  expect(failures).toMatchObject([{ property: PROPERTY }]);
});

it("ends at an error if errors are selected too", async () => {
  const properties = [PROPERTY, NO_UNCAUGHT_ERROR];
  expect((await simulate(counting(0, false), { properties })).property).toBe(NO_UNCAUGHT_ERROR);
});

it("notes a failing exit status too", async () => {
  const exiting = world((w) => {
    w.host("a", (host) => host.sleep(1).then(() => process.exit(1)));
    w.host("b", (host) => host.sleep(5));
    w.always(PROPERTY, () => true);
  });
  expect((await simulate(exiting, SELECTED)).refused?.[0]?.kind).toBe("unrelated-error");
});

it("does not say that a host waits if an error has ended it", async () => {
  const throwing = world((w) => {
    w.host("a", (host) => host.sleep(1).then(() => Promise.reject(new Error("no config"))));
    w.always(PROPERTY, () => true);
  });
  const { vacuity, refused = [] } = await simulate(throwing, SELECTED);
  expect([vacuity, refused.map(({ kind }) => kind)]).toEqual([[], ["unrelated-error"]]);
});
