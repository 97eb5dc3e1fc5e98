/** Conformance adapter for Le Lann's ring election: derives the model's phase from flags. */
import type { Adapter, StartNode } from "../../adapter.ts";
import { Station } from "../../elections/le-lann.ts";

const node: StartNode = ({ self, everyone }) => {
  const position = everyone.indexOf(self);
  const to = [everyone[(position + 1) % everyone.length]!];
  const station = new Station(position + 1);
  return {
    take: ({ tag, fields }) => {
      const ids = tag === "Start" ? station.start() : station.receive(fields["id"] as number);
      return ids.map((id) => ({ to, tag: "Id", payload: { id } }));
    },
    state: () => ({ phase: phaseOf(station), mailbox: station.backlog }),
  };
};

const phaseOf = ({ isAwake, isDone, isBeaten }: Station): string => {
  if (!isAwake) return "asleep";
  if (isDone) return isBeaten ? "lost" : "leader";
  return isBeaten ? "beaten" : "candidate";
};

const adapter: Adapter = { roles: { node } };
export default adapter;
