import * as fc from "fast-check";
import { expect, it } from "vitest";
import { EventQueue } from "../../../checks/sim/kernel/event-queue.ts";

const drained = (queue: EventQueue<{ due: number; order: number; id: number }>): number[] => {
  const ids: number[] = [];
  for (let event = queue.peek(); event !== undefined; queue.shift(), event = queue.peek())
    ids.push(event.id);
  return ids;
};

it("yields events as a stable sort by due time does, also after all are retimed", () =>
  fc.assert(
    fc.property(fc.array(fc.nat(9)), fc.boolean(), (dues, isRetimed) => {
      const queue = new EventQueue<{ due: number; order: number; id: number }>();
      for (const [id, due] of dues.entries()) queue.push({ due, order: 0, id });
      const dueOf = (due: number) => (isRetimed ? due % 3 : due);
      if (isRetimed) queue.retime(({ due }) => dueOf(due));
      const expected = [...dues.keys()].toSorted((a, b) => dueOf(dues[a]!) - dueOf(dues[b]!));
      expect(drained(queue)).toEqual(expected);
    }),
  ));
