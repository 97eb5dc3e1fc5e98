/** When a proof claims any number of rounds, and what it says if it does not. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { prove } from "../../../checks/index.ts";
import { strategosHere, temporaryFolder } from "../../cli/strategos.ts";
import { unwrapped } from "../../support/unwrapped.ts";
import oneChoice from "./one-choice.ts";
import { textOfProof } from "./report-text.ts";

const FILE = fileURLToPath(new URL("one-choice.ts", import.meta.url));
const BOUNDED = "at every size, for 2 rounds and 2 values";
const timeout = 600;

describe("a proof for any number of rounds", () => {
  it("prints its lemmas, and writes its queries", async () => {
    const folder = join(temporaryFolder(), "out");
    const { status, out } = await strategosHere([
      "prove",
      FILE,
      "--property",
      "agreement",
      "--timeout",
      "10m",
      "--out",
      folder,
    ]);

    expect(status).toBe(0);
    expect(unwrapped(out)).toMatch(
      /in any number of rounds, for 2 values.*Lemma: once a is decided.*--adapter .*one-choice\.ts/,
    );
    expect(unwrapped(out)).not.toContain("rounds = 2");
    expect(readFileSync(join(folder, "proof.smt2"), "utf8")).toContain("a first forbidden step");
  });

  it("is claimed for no other property, and not for integer division", async () => {
    const options = { properties: ["agreement", "early"], thresholds: { quorum: "n/2 + 1" } };
    const text = textOfProof(await prove(oneChoice, { ...options, timeout }));

    expect(text).toContain(`agreement and early hold ${BOUNDED}, with exact division`);
    expect(text).toContain("The proof of agreement covers any number of rounds.");
    expect(text).toContain("The proof of early covers no further rounds");
    expect(text).toContain("with integer division; then: proved, for 2 rounds");
  });

  it("is tried before the proof with integer division, which could use up its time", async () => {
    const stages: string[] = [];
    const thresholds = { quorum: "n/2 + 1" };
    await prove(oneChoice, { thresholds, timeout, onStage: (stage) => stages.push(stage) });

    const afterInduction = stages.slice(stages.indexOf("agreement: any number of rounds"));
    expect(afterInduction).toContain("extracting the automaton");
  });

  it.each([
    [{ bounded: true }, undefined],
    [{ stake: true }, "unsupported"],
    [{ parameters: { rounds: 1 } }, "unsupported"],
  ])("is not claimed with %j", async (options, status) => {
    const { verdict, properties } = await prove(oneChoice, options);
    expect([verdict, properties[0]!.allRounds?.status]).toEqual(["proved", status]);
  });

  it("leaves the bounded proof if it is interrupted", async () => {
    const controller = new AbortController();
    const report = await prove(oneChoice, {
      timeout,
      signal: controller.signal,
      onStage: (stage) => stage.startsWith("any number of rounds") && controller.abort(),
    });

    expect(report).toMatchObject({
      verdict: "proved",
      stopped: null,
      properties: [{ allRounds: { status: "stopped", reason: "interrupted" } }],
    });
    expect(textOfProof(report)).toContain(BOUNDED);
  });

  it("tells an unexpected error from a limit", async () => {
    const { verdict, properties } = await prove(oneChoice, {
      timeout,
      onStage: (stage) => {
        if (stage.startsWith("any number of rounds")) throw new TypeError("unexpected");
      },
    });
    expect([verdict, properties[0]!.allRounds?.status]).toEqual(["proved", "internal-error"]);
  });
});

describe("a bug in a later round", () => {
  it("is a failure, with its line and a run that replays", async () => {
    const folder = join(temporaryFolder(), "out");
    const options = ["--param", "forgetsIn=4", "--timeout", "10m", "--out", folder];
    const { status, out } = await strategosHere(["prove", FILE, ...options]);

    expect(status).toBe(1);
    expect(unwrapped(out)).toContain(BOUNDED);
    expect(unwrapped(out)).toMatch(
      /Timeout \(.*one-choice\.ts:\d+\).*FAIL .*violated with rounds = 5/,
    );

    const shown = await strategosHere(["replay", join(folder, "proof.json")]);
    expect(unwrapped(shown.out)).toMatch(/violates agreement.* REPRODUCED/);
    expect(shown.status).toBe(0);
  });

  it("is outside the claim of a bounded proof", async () => {
    const { status } = await strategosHere(["prove", FILE, "--param", "forgetsIn=4", "--bounded"]);
    expect(status).toBe(0);
  });

  it("is found by the solver at a size that the schema denies to a simulation", async () => {
    const report = await prove(oneChoice, {
      parameters: { forgetsIn: 2 },
      assume: "n = 3",
      timeout,
    });
    expect(report).toMatchObject({
      verdict: "violated",
      violation: { method: "proof", parameters: { rounds: 3 } },
    });
  });

  it("prevents the claim, even beyond the range of the parameter", async () => {
    const report = await prove(oneChoice, { parameters: { rounds: 5, forgetsIn: 5 }, timeout });
    expect(report).toMatchObject({
      verdict: "proved",
      properties: [{ allRounds: { status: "failed" } }],
    });
  });
});
