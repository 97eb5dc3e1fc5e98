/** Designs at the sizes of real deployments, with bugs that only deep random runs find. */
import type { Bug, Model } from "../../models/language/protocol.ts";
import pbft from "../../models/traitors/pbft.ts";
import tendermint from "../../models/traitors/tendermint.ts";
import { chonky } from "./chonky.ts";

/** Gives a model of the catalogue seven nodes with two traitors, and bugs that violate agreement. */
const withSevenNodes = (
  model: Model,
  parameters: Readonly<Record<string, number>>,
  bugs: Readonly<Record<string, Partial<Bug>>>,
): Model => ({
  ...model,
  name: `${model.name}-of-seven`,
  scenarios: { seven: { parameters: { nodes: 7, traitors: 2, ...parameters }, countsVotes: true } },
  bugs: Object.fromEntries(
    Object.entries(bugs).map(([name, { rules = {}, parameters: changed = {} }]) => [
      name,
      { breaks: "agreement", in: "seven", rules, parameters: changed },
    ]),
  ),
});

export const LARGE_DESIGNS: readonly Model[] = [
  chonky,
  withSevenNodes(
    pbft,
    { views: 4, slots: 1 },
    {
      "takes-the-first-certificate": pbft.bugs["takes-the-first-certificate"]!,
      "shows-no-certificates": pbft.bugs["shows-no-certificates"]!,
      "proves-with-too-few": { parameters: { proof: 4 } },
    },
  ),
  withSevenNodes(
    tendermint,
    { rounds: 4 },
    {
      "unlocks-for-old-votes": tendermint.bugs["unlocks-for-old-votes"]!,
      "quorums-too-small": { parameters: { quorum: 4 } },
    },
  ),
];
