import { expect, it } from "vitest";
import { callInChild } from "../../../support/child-call.ts";
import { searchEndlessLies } from "./endless-lies.ts";

it(
  "blames a correct node for an endless loop, and excuses a liar",
  { timeout: 600_000 },
  async () => {
    const module = new URL("endless-lies.ts", import.meta.url);
    const { ofCorrect, replayed, ofLiar } = await callInChild(module, searchEndlessLies);

    const reason = expect.stringMatching(/^n[234] is in an endless loop \(.*endless-lies.ts:\d+\)/);
    expect(ofCorrect).toMatchObject({ verdict: "violated", reason });
    expect(ofCorrect.schedule!.deviations).toEqual([
      expect.stringMatching(/round is -1 instead of 0/),
    ]);
    expect(replayed).toMatchObject({ verdict: "violated", reason });
    expect(ofLiar).toMatchObject({ verdict: "nothing-found", problem: null });
    expect(ofLiar.assumptions.join()).toContain("a liar may stop");
  },
);
