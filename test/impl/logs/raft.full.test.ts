/** Tests that `raft-open` explains what our Raft does under random faults, with any options. */
import { describe, expect, it } from "vitest";
import raft, { type RaftOptions } from "../../../impl/consensus/raft.ts";
import { runs } from "../../support/tiers.ts";
import { SMALL } from "../random-schedule.ts";
import { parsed, runOf, type Schedule, validated } from "./raft-traces.ts";

const PLAIN = { preVote: false, checkQuorum: false, noOp: false, syncsLater: false, window: 0 };

describe("raft-open explains the traces of", () => {
  it.each<[string, Partial<RaftOptions>, Schedule]>([
    ["three nodes with the default options", {}, { size: 3 }],
    ["five nodes with small limits", SMALL, {}],
    ["three founders, whom two join", SMALL, { peers: [0, 1, 2] }],
    ["one founder, whom one joins", SMALL, { size: 2, peers: [0] }],
    ["three nodes without the extensions", { ...SMALL, ...PLAIN }, { size: 3 }],
  ])("%s", async (_, options, schedule) => {
    for (let seed = 0; seed < runs({ usual: 2, nightly: 100 }); seed++) {
      const { texts, failure } = runOf(raft(options), seed, schedule);
      const { verdict, refused, rejection, lines } = await validated(parsed(texts));
      expect({ seed, failure, verdict, refused, rejection, lines: lines.explained }).toEqual({
        seed,
        failure: null,
        verdict: "explained",
        rejection: null,
        lines: texts.length,
      });
    }
  });
});
