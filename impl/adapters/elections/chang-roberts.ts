/** Conformance adapter for the Chang-Roberts election: derives the model's phase from flags. */
import type { Adapter, StartNode } from "../../adapter.ts";
import { Station } from "../../elections/chang-roberts.ts";

const node: StartNode = ({ self, everyone }, initial) => {
  const position = everyone.indexOf(self);
  const next = everyone[(position + 1) % everyone.length]!;
  const station = new Station(position + 1, (initial as { readonly initiates: boolean }).initiates);
  return {
    take: ({ tag, fields }) => {
      const id = tag === "Start" ? station.start() : station.receive(fields["id"] as number);
      return id === null ? [] : [{ to: [next], tag: "Id", payload: { id } }];
    },
    state: () => ({ initiates: station.initiates, phase: phaseOf(station) }),
  };
};

const phaseOf = ({ isAwake, isCandidate, isElected }: Station): string => {
  if (!isAwake) return "asleep";
  if (isElected) return "leader";
  return isCandidate ? "candidate" : "lost";
};

const adapter: Adapter = { roles: { node } };
export default adapter;
