/** The subjects of the shared model tests: bundled models, and ports of other checkers' models. */
import { relative } from "node:path";
import { fileNamed } from "../../../checks/base/host/paths.ts";
import { catalogue } from "../../../models/index.ts";
import paxos from "../../reference/paxos.ts";
import { root } from "../../cli/strategos.ts";
import twoPhase from "../../reference/two-phase.ts";
import type { Subject } from "./conformance.ts";

/** Rules that fire only in a nightly scenario, by model. */
const NIGHTLY_RULES: Readonly<Record<string, readonly string[]>> = {
  "zab-open": ["server.Truncate"],
  raft: ["server.Heartbeat"],
  "raft-growth": ["server.NoOp"],
  "zab-membership": ["server.Write"],
};

export const SUBJECTS: readonly Subject[] = [
  ...catalogue.map((model) => ({
    model,
    file: relative(root, fileNamed(`${model.name}.ts`, `${root}models`)),
    nightlyRules: NIGHTLY_RULES[model.name] ?? [],
  })),
  { model: twoPhase, file: "test/reference/two-phase.ts", scenarios: ["rms-3", "rms-5"] },
  {
    model: paxos,
    file: "test/reference/paxos.ts",
    scenarios: ["clients-1", "clients-2"],
    uncitable: ["server.Get", "client.PutOk", "client.GetOk"],
  },
];
