import { deserialize, serialize } from "node:v8";
import { describe, expect, it } from "vitest";
import { consensus, simulate } from "../../../../checks/sim.ts";
import { replayFirstViolation } from "../../search/unshrunk.ts";
import { encoded, type Glue, ibft } from "./ibft.ts";

const FEW = { runs: 6 };

/** Reads the length of a list that a lie may leave out. */
const TRUSTING: Glue = { receive: (message) => (message.certificate.length >= 0 ? message : null) };

describe("correct code", () => {
  it("passes, and the pass says what lies cannot find", async () => {
    const report = await simulate(ibft(), { runs: 20 });
    expect(report).toMatchObject({ verdict: "nothing-found", reason: null, problem: null });
    expect(report.refused).toBeUndefined();
    expect(report.coverage.consensus!.lies).toBeGreaterThan(1_000);
    expect(report.assumptions.join()).toContain(
      "rarely find a fork that needs a fitted certificate",
    );
    expect(report.assumptions.join()).not.toMatch(/act like twins|ideal signatures/);
  });

  it("passes if only the liar throws", async () => {
    const receive: Glue["receive"] = (message, { id }) => {
      if (id === "n1" && message.height > 3) throw new Error("only a liar fails");
      return message;
    };
    const { verdict, refused, assumptions } = await simulate(ibft({ receive }), FEW);
    expect([verdict, refused]).toEqual(["nothing-found", undefined]);
    expect(assumptions).toContain("a liar may stop with an uncaught error, as one did");
  });

  it("is open if a defect stops the liar before any lie", async () => {
    const receive: Glue["receive"] = (message, { id }) =>
      id === "n1" && message.height > 3 ? message.absent.field : message;
    const { refused } = await simulate(ibft({ receive }), FEW);
    expect(refused?.map(({ kind }) => kind)).toEqual(["broken-liar"]);
  });

  it("has one host for a liar with `twins: 0`", async () => {
    const { hosts, verdict } = await simulate(ibft({}, { twins: 0 }), FEW);
    expect([verdict, hosts]).toEqual(["nothing-found", ["n1", "n2", "n3", "n4"]]);
  });
});

describe("a missing check", () => {
  it("of a field crashes a correct node, with one lie whose values the trace shows", async () => {
    const notices: unknown[] = [];
    const onViolation = ({ reason }: { reason: string | null }) => void notices.push(reason);
    const { reason, schedule } = await simulate(ibft(TRUSTING), { ...FEW, onViolation });

    expect(reason).toMatch(/^n[234] throws TypeError: .*liars.test.ts:\d+\)$/);
    expect(notices[0]).toMatch(/^n[234] throws TypeError: .*liars.test.ts:\d+\)$/);
    expect(schedule!.deviations).toEqual([
      expect.stringMatching(
        /^n1(-twin)? lies to n[234]: certificate is (missing|null) instead of \[\]$/,
      ),
    ]);
    expect(await simulate(ibft(TRUSTING), { replay: schedule!.token })).toMatchObject({ reason });
  });

  it("goes unnoticed with twins alone", async () => {
    const { verdict } = await simulate(ibft(TRUSTING, { liars: 0, twins: 1 }), FEW);
    expect(verdict).toBe("nothing-found");
  });

  it("of signatures forks the log", async () => {
    const world = ibft({ node: () => ({ verify: () => true }) });
    expect(await replayFirstViolation(world, { runs: 300 })).toMatchObject({
      property: "agreement",
    });
  });

  it("is found in the reply to a call", async () => {
    const world = consensus({
      liars: 1,
      electionTimeout: 100,
      progress: "none",
      start({ id, call, apply, nextCommand }) {
        const ask = () =>
          call("n1", { round: 1 }).then(
            ({ votes }) => votes.length,
            () => 0,
          );
        if (id !== "n1") setInterval(() => void ask(), 100);
        if (id === "n2") apply(nextCommand());
        return { receive: () => ({ votes: [1] }) };
      },
    });
    expect((await replayFirstViolation(world, FEW)).reason).toMatch(/^n[234] throws TypeError/);
  });
});

it("replays a stored lie, and refuses one that needs a value which nobody has seen", async () => {
  const replay = (lie: string) =>
    simulate(ibft(TRUSTING), { replay: `v5; 1; lie n1>n2 #1=${lie}` });
  expect((await replay("certificate missing")).reason).toMatch(/^n2 throws/);
  expect((await replay("block seen")).vacuity).toEqual([expect.stringMatching(/does not occur/)]);
});

describe("a search that tests too little", () => {
  it("is vacuous if the messages are bytes", async () => {
    const { verdict, vacuity } = await simulate(ibft(encoded(serialize, deserialize)), FEW);
    expect([verdict, vacuity]).toEqual(["vacuous", [expect.stringMatching(/^no lie reached/)]]);
  });

  it.for([{}, { version: 1 }])("is open if their fields are encoded, beside %j", async (rest) => {
    const glue = encoded(
      (message) => ({ ...rest, data: serialize(message) }),
      ({ data }) => deserialize(data),
    );
    const { refused } = await simulate(ibft(glue), FEW);
    expect(refused?.map(({ kind }) => kind)).toEqual(["opaque-messages"]);
  });

  it("is open if the code has signatures of its own", async () => {
    const node: Glue["node"] = ({ id }) => ({
      sign: (content) => `${id}/${content.length}`,
      verify: (signer, content, signature) => signature === `${signer}/${content.length}`,
    });
    const { refused } = await simulate(ibft({ node }), {
      runs: 2,
      properties: ["only proposed commands"],
    });
    expect(refused?.map(({ kind }) => kind)).toEqual(["real-signatures"]);
  });
});
