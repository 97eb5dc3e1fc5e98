/** Tests `w.logs` with `explainedBy`: what hosts print is validated against a model in every run. */
// oxlint-disable prefer-add-event-listener, require-post-message-target-origin
import type * as Fs from "node:fs";
import { describe, expect, it } from "vitest";
import {
  explainedBy,
  type ExplainedByOptions,
  type Host,
  type HostMain,
  simulate,
  world,
} from "../../../checks/sim.ts";
import { register } from "../../validate/logs.ts";

const log = (line: object): void => console.log(JSON.stringify(line));
const FAULT_FREE = { deviations: 0 };
const CRASH = { faults: { crash: { store: 1 } }, deviations: 1 };

interface Store {
  readonly forgets?: boolean;
  readonly logsRestart?: boolean;
  readonly print?: (line: object) => void;
}

/** Its only property sees what the writer is told, which is right even if the store forgets. */
const storeWorld = (store: Store = {}, options: ExplainedByOptions = {}) =>
  world((w) => {
    const { forgets = false, logsRestart = false, print = log } = store;
    let acked = 0;
    w.host("writer", async (host) => {
      const channel = new BroadcastChannel("register");
      channel.onmessage = ({ data }) => print({ on: "Stored", fields: { value: (acked = data) } });
      await host.sleep(50);
      print({ on: "Write" });
      channel.postMessage(1);
    });
    w.host("store", async (host) => {
      const fs = await host.import<typeof Fs>("node:fs");
      let [value, seq] = [fs.existsSync("/value") && !forgets ? 1 : 0, 0];
      print({
        seq: ++seq,
        ...(logsRestart && host.life > 0 && { on: "Restart" }),
        state: { value },
      });
      const channel = new BroadcastChannel("register");
      channel.onmessage = ({ data }) => {
        print({ seq: ++seq, on: "Put", state: { value: (value = data) } });
        fs.writeFileSync("/value", "");
        channel.postMessage(value);
      };
    });
    w.always("acknowledges what was written", () => acked <= 1);
    w.logs("follows the model", explainedBy(register, options));
  });

it("leaves open a host that prints lines, of which none is ever a step", async () => {
  const misspelt = world((w) => {
    w.host("store", (host) => host.sleep(1).then(() => log({ on: "Read" })));
    w.host("writer", () => log({ event: "Write" }));
    w.logs("follows the model", explainedBy(register));
  });
  const { assumptions, refused } = await simulate(misspelt, FAULT_FREE);
  expect(refused).toMatchObject([{ kind: "unread-host" }]);
  expect(assumptions.join()).toContain("writer follows the model, although none of its lines");
  expect((await simulate(storeWorld(), FAULT_FREE)).assumptions.join()).not.toContain("although");
});

const alone = (main: HostMain, options: ExplainedByOptions = {}) =>
  world((w) => {
    w.host("store", async (host) => {
      await host.sleep(1);
      await main(host);
      await host.sleep(1_000);
    });
    w.logs("follows the model", explainedBy(register, options));
  });

describe("the logs of hosts", () => {
  it.each([false, true])(
    "are explained across crashes; Restart is logged: %s",
    async (logsRestart) => {
      const { verdict, coverage, reason } = await simulate(storeWorld({ logsRestart }), CRASH);
      expect(verdict, String(reason)).toBe("holds-within-bounds");
      expect(
        coverage.logs!.rules.filter(({ times }) => times === 0).map(({ rule }) => rule),
      ).toEqual(["writer.Restart", "writer.Resend", "writer.Skip", "store.Read"]);
    },
  );

  it("show a bug that no other property does, in a schedule that replays", async () => {
    const forgetful = storeWorld({ forgets: true });
    const others = { ...CRASH, properties: ["acknowledges what was written"] };
    expect((await simulate(forgetful, others)).verdict).toBe("holds-within-bounds");
    const { property, reason, schedule } = await simulate(forgetful, CRASH);
    expect([property, schedule!.deviations.length]).toEqual(["follows the model", 1]);
    expect(reason).toMatch(/^register does not explain line \d of store's log: /);
    const again = await simulate(forgetful, { faults: CRASH.faults, replay: schedule!.token });
    expect(again.reason).toBe(reason);
  });

  it("go through a mapping, which sees no line of the simulator", async () => {
    const print = (line: object) => log({ own: line });
    const mapping = {
      node: ({ own }: Own) => ("seq" in own ? "store" : "writer"),
      seq: ({ own }: Own) => own.seq,
      steps: ({ own: { on, state } }: Own) => [{ on, state }],
    };
    const verdictOf = async (forgets: boolean) =>
      (await simulate(storeWorld({ print, forgets }, { mapping }), CRASH)).verdict;
    expect([await verdictOf(false), await verdictOf(true)]).toEqual([
      "holds-within-bounds",
      "violated",
    ]);
  });

  const WRONG = '{"on":"Read","state":{"reads":7}}';
  it.each<[string, (host: Host) => unknown]>([
    ["console.error", () => console.error(WRONG)],
    [
      "pieces",
      () => [WRONG.slice(0, 9), WRONG.slice(9)].map((chunk) => process.stdout.write(chunk)),
    ],
    ["a descriptor", async (host) => (await host.import("node:fs")).writeSync(1, `${WRONG}\n`)],
    ["node:process", async (host) => (await host.import("node:process")).stderr.write(WRONG)],
  ])("include what is printed by %s", async (_, main) => {
    const { reason } = await simulate(alone(main), FAULT_FREE);
    expect(reason).toMatch(/line 1 of store's log: .*reads/);
  });

  it("may give the initial state only after a crash", async () => {
    const late = alone(() => log({ steps: [{ initial: { value: 2 } }, { on: "Read" }] }));
    const options = { faults: { crash: 1 }, replay: "1; after store #1=crash 5" };
    const { verdict, problem, vacuity } = await simulate(late, options);
    expect([verdict, problem, vacuity]).toEqual(["nothing-found", null, []]);
  });

  it("end the trace at the failing line", async () => {
    const { counterexample } = await simulate(
      alone(() => console.log(WRONG)),
      FAULT_FREE,
    );
    expect(counterexample!.steps.at(-1)).toMatchObject({ time: 1, notes: [WRONG] });
  });

  it("are vacuous if no line makes a rule fire", async () => {
    const { verdict, vacuity } = await simulate(
      alone(() => log({ state: "listening" })),
      FAULT_FREE,
    );
    expect([verdict, vacuity]).toEqual([
      "vacuous",
      ['no printed line made a rule fire, so "follows the model" had nothing to check'],
    ]);
  });

  it("do not pass if their check exceeds its budget", async () => {
    const reads = () => log({ steps: [{ on: "Read" }, { on: "Read" }, { on: "Read" }] });
    const { verdict, stopped } = await simulate(alone(reads, { maxStates: 1 }), FAULT_FREE);
    expect([verdict, stopped]).toEqual(["budget-exceeded", "logs"]);
  });

  it.each<[HostMain, object, string]>([
    [() => log({ on: "Raed" }), {}, 'store:1: unknown event "Raed"'],
    [() => console.log({ on: "Read" }), {}, "store:1: a damaged line"],
    [() => {}, { unloged: [] }, 'unknown option "unloged"'],
  ])("are a problem of the world if they cannot be checked: %#", async (main, options, message) => {
    const { verdict, problem } = await simulate(alone(main, options), FAULT_FREE);
    expect([verdict, problem?.message]).toEqual([
      "invalid-model",
      expect.stringContaining(message),
    ]);
  });
});

interface Own {
  readonly own: { readonly seq?: number; readonly on?: string; readonly state?: { value: number } };
}
