/**
 * Flow constraints, the last refinement of the over-approximation in `configurations.ts`. A
 * variable counts the nodes that take each move, and every run satisfies two conditions on these
 * counts.
 *
 * First, the nodes that start in or enter a location equal those that end in or leave it. Second,
 * the first use of a guard needs enough messages from moves whose guards were first used earlier.
 * So the nodes that relay a message after t + 1 copies cannot count towards those t + 1 themselves.
 */
import { minus, plus, type Term } from "../../../base/linear.ts";
import { and, eq, type Formula, ge, gt, or } from "../../solver/formula.ts";
import { type Automaton, type Channel, type Location, type Move, hasSentOn } from "../automaton.ts";
import type { Guards } from "./guards.ts";

/**
 * Builds the constraints on how many nodes take each move of the automaton.
 * @param nodesIn gives the number of nodes in a location at the end of the run.
 */
export const flowsOf = (
  { locations, channels, moves }: Automaton,
  guards: Guards,
  nodesIn: (location: Location) => Term,
): Formula => {
  const startersIn = ({ index, start }: Location): Term => (start === null ? 0 : `start_${index}`);

  // A channel is a kind of message whose senders are counted, such as Echo. This key says, for each
  // local state, whether a node in that state has sent the message. Channels with equal keys always
  // have equal counts, so they share solver variables.
  const sendersOf = (channel: Channel): string =>
    locations.map((location) => Number(hasSentOn(location, channel))).join("");
  const senderSetOf = new Map(
    channels.map((channel) => [channel, channels.map(sendersOf).indexOf(sendersOf(channel))]),
  );

  const guardOf = (move: Move, name: string): Formula =>
    guards.given(move, (channel) =>
      minus(`before_${name}_${senderSetOf.get(channel)}`, Number(hasSentOn(move.from, channel))),
    );
  const movesByGuard = [
    ...Map.groupBy(moves, (move) => JSON.stringify(guardOf(move, ""))).values(),
  ];
  const flows = movesByGuard.flatMap((sameGuard, guard) =>
    [...Map.groupBy(sameGuard, ({ from, to }) => `flow_${from.index}_${to.index}_${guard}`)].map(
      ([name, [move]]) => ({ ...move!, name, guard }),
    ),
  );
  const sum = (where: (flow: (typeof flows)[number]) => boolean): Term =>
    plus(...flows.filter(where).map(({ name }) => name));

  const balances = locations.map((location) => {
    const inflow = sum(({ to }) => to === location);
    const outflow = sum(({ from }) => from === location);
    return eq(plus(startersIn(location), inflow), plus(nodesIn(location), outflow));
  });

  /**
   * Bounds how many nodes have sent a message when a threshold test (`guard`) is first passed. Only
   * nodes that send it at the start, or after a test that was first passed earlier, count. So nodes
   * that echo after t + 1 echoes cannot supply those t + 1 echoes themselves.
   */
  const sentBefore = (guard: number, senderSet: number): Formula => {
    const channel = channels[senderSet]!;
    const sending = flows.filter(
      ({ from, to }) => hasSentOn(to, channel) && !hasSentOn(from, channel),
    );
    const parts = [...Map.groupBy(sending, (flow) => flow.guard)].map(([other, otherFlows]) => {
      const part = `part_${guard}_${senderSet}_${other}`;
      const isEarlier = gt(`used_${guard}`, `used_${other}`);
      const total = sum((flow) => otherFlows.includes(flow));
      return { part, limit: and(ge(total, part), or(ge(0, part), isEarlier)) };
    });

    const atStart = locations.filter((location) => hasSentOn(location, channel)).map(startersIn);
    return and(
      ge(plus(...atStart, ...parts.map(({ part }) => part)), `before_${guard}_${senderSet}`),
      parts.map(({ limit }) => limit),
    );
  };

  const firstUses = movesByGuard.map(([move], guard) => {
    const needed = new Set<number>();
    // Build the guard's formula and discard it, just to learn which messages' senders it counts.
    guards.given(move!, (channel) => {
      needed.add(senderSetOf.get(channel)!);
      return 0;
    });

    const isSupported = and(
      guardOf(move!, String(guard)),
      [...needed].map((senderSet) => sentBefore(guard, senderSet)),
    );
    const uses = sum((flow) => flow.guard === guard);
    return or(ge(0, uses), isSupported);
  });

  return and(balances, firstUses);
};
