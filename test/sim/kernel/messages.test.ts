/** Tests the links for single messages, aimed faults and `w.restart`, each in the run of a token. */
import { describe, expect, it } from "vitest";
import { simulate, world, type WorldBuilder } from "../../../checks/sim.ts";
import { currentIncarnation } from "../../../checks/sim/kernel/context.ts";
import { sendMessage } from "../../../checks/sim/kernel/messages.ts";

type Links = Parameters<typeof sendMessage>[3];

const faults = { drop: 1, duplicate: 2, partition: 2, crash: { b: 1 } };

/** `a` sends x, y and z at 10, 20 and 30 ms. Lists the arrivals, with a `'` after a restart. */
const arrivals = async (links: Links, deviations: string, to = "b"): Promise<string> => {
  let seen: string[] = [];
  const subject = world((w) => {
    seen = [];
    for (const name of ["b", "c"]) w.host(name, () => {});
    w.host("a", async (host) => {
      const { machine, run } = currentIncarnation()!;
      for (const text of "xyz") {
        await host.sleep(10);
        const deliver = (receiver: { number: number } | null): void => {
          if (receiver) seen.push(`${text}${w.now}${"'".repeat(receiver.number)}`);
        };
        sendMessage(machine, run.machines.get(to)!, { label: () => text, deliver }, links);
      }
    });
  });
  const { vacuity } = await simulate(subject, { faults, replay: `v4; 1; ${deviations}` });
  return vacuity.length > 0 ? "impossible" : seen.join(" ");
};

describe("single messages", () => {
  it.each([
    ["unreliable", "net a>b #1=15", "y21 x25 z31"],
    ["ordered", "net a>b #1=15", "x25 y25 z31"],
    ["unreliable", "datagram a>b #2=drop", "x11 z31"],
    ["ordered", "message a>b #2=drop", "x11 z31"],
    ["reliable", "message a>b #2=drop", "impossible"],
    ["ordered", "message a>b #1=drop; message a>b #2=drop", "impossible"],
    ["ordered", "message a>b #1=duplicate 1", "impossible"],
    ["unreliable", "datagram a>b #1=duplicate 90; aim b #4=crash 5 b", "x11 y21 z31 x100'"],
    ["unreliable", "aim b #4=duplicate 2 1 b", "x11 y21 z31 x32 y32"],
    ["unreliable", "aim b #4=duplicate 3 1 b", "impossible"],
    ["ordered", "aim b #4=duplicate 1 1 b", "impossible"],
    ["ordered", "aim a #1=partition 25 a", "z31"],
    ["ordered", "aim a #1=partition 25 a; blocked messages #1=held", "x25 y25 z31"],
    ["reliable", "aim a #1=partition 25 a", "x25 y25 z31"],
    ["reliable", "aim a #1=partition 99 a; aim a #4=partition 99 c", "x20 y21 z31"],
    ["reliable", "aim a #1=partition 99 a; aim a #4=heal", "x20 y21 z31"],
    ["reliable", "aim a #2=crash 5 b", "y21' z31'"],
    ["reliable", "aim b #2=crash 5 c", "impossible"],
    ["reliable", "aim a #2=crash 5 nobody", "impossible"],
    ["reliable", "aim a #2=crash", "impossible"],
    ["unreliable", "aim a #1=slow 25 50 a", "y31 z31 x38"],
  ] as const)("on %s links, %s gives: %s", async (links, deviations, expected) => {
    expect(await arrivals(links, deviations)).toBe(expected);
  });

  it("are never lost on the way to their own sender", async () => {
    expect(await arrivals("unreliable", "datagram a>a #1=drop", "a")).toBe("impossible");
    expect(await arrivals("unreliable", "aim a #1=partition 99 a", "a")).toBe("x11 y21 z31");
  });
});

describe("w.restart", () => {
  const operate = async (act: (w: WorldBuilder) => unknown, mustStayUp = false) => {
    let starts: number[] = [];
    const subject = world((w) => {
      let isUp = true;
      starts = [];
      w.host("server", (host) => {
        starts.push(w.now);
        isUp = true;
        host.onCrash(() => (isUp = false));
      });
      w.host("operator", { start: 100 }, () => act(w));
      w.always("up", () => isUp || !mustStayUp);
    });
    const report = await simulate(subject, { replay: "1", faults: { restart: 0 }, duration: 400 });
    return { ...report, starts };
  };

  it("restarts a host without a budget", async () => {
    expect((await operate((w) => w.restart("server", 50))).starts).toEqual([0, 150]);
  });

  it("has the invariants checked while the host is down", async () => {
    expect((await operate((w) => w.restart("server"), true)).verdict).toBe("violated");
  });

  it("lets a run end although its restarts never do", async () => {
    expect((await operate((w) => w.restart("operator", 50))).problem).toBeNull();
  });

  it.each([
    ["sever", 5, "sever"],
    ["server", -1, "expected a downtime"],
  ])("refuses the arguments %s and %d", async (name, downtime, message) => {
    expect((await operate((w) => w.restart(name, downtime))).problem?.message).toContain(message);
  });
});
