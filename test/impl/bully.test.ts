import { describe, expect, it } from "vitest";
import { Contender, type Message } from "../../impl/elections/bully.ts";
import { NOTHING, send } from "../../impl/step.ts";

const election = (...to: number[]): Message => ({ to, kind: "election" });
const alive = (to: number): Message => ({ to: [to], kind: "alive" });
const victory = (...to: number[]): Message => ({ to, kind: "victory" });

describe("a node in the bully election", () => {
  it("follows the highest node, and sends Election to all higher nodes when that times out", () => {
    const contender = new Contender(1, 4);
    expect(contender.leader).toBe(3);
    expect(contender.leaderTimeout(3)).toEqual(send(election(2, 3)));
    expect([contender.leader, contender.pending]).toEqual([null, [2, 3]]);
  });

  it("becomes leader and broadcasts Victory once all higher nodes time out", () => {
    const contender = new Contender(1, 4);
    contender.leaderTimeout(3);
    expect(contender.aliveTimeout(2)).toEqual(NOTHING);
    expect(contender.aliveTimeout(3)).toEqual(send(victory(0, 2, 3)));
    expect(contender.leader).toBe(1);
  });

  it("yields to the first node that responds, and restarts the election if that times out", () => {
    const contender = new Contender(0, 3);
    contender.leaderTimeout(2);
    expect(contender.receive(1, "alive")).toEqual(NOTHING);
    expect(contender.receive(2, "alive")).toEqual(NOTHING);
    expect([contender.pending, contender.deputy]).toEqual([[], 1]);
    expect(contender.aliveTimeout(2)).toEqual(NOTHING);
    expect(contender.victoryTimeout(2)).toEqual(NOTHING);
    expect(contender.victoryTimeout(1)).toEqual(send(election(1, 2)));
    expect([contender.pending, contender.deputy]).toEqual([[1, 2], null]);
  });

  it("responds to Election, and starts an election unless one is in progress", () => {
    const contender = new Contender(1, 3);
    expect(contender.receive(0, "election")).toEqual(send(alive(0), election(2)));
    expect(contender.receive(0, "election")).toEqual(send(alive(0)));
  });

  it("broadcasts Victory again if it receives Election as the leader", () => {
    const greatest = new Contender(2, 3);
    expect(greatest.receive(0, "election")).toEqual(send(alive(0), victory(0, 1)));
  });

  it("follows a higher winner, and starts an election on a lower node's Victory", () => {
    const contender = new Contender(1, 3);
    contender.leaderTimeout(2);
    expect(contender.receive(2, "victory")).toEqual(NOTHING);
    expect([contender.leader, contender.pending]).toEqual([2, []]);
    expect(contender.receive(0, "victory")).toEqual(send(election(2)));
    expect(contender.leader).toBeNull();
  });

  it("ignores Alive messages outside an election", () => {
    const contender = new Contender(0, 3);
    expect(contender.receive(1, "alive")).toEqual(NOTHING);
    expect([contender.leader, contender.deputy]).toEqual([2, null]);
  });

  it.each([0, 1, -1, 3, 1.5])(
    "ignores a timeout on site %d, which it is not waiting for",
    (site) => {
      const contender = new Contender(1, 3);
      expect(contender.leaderTimeout(site)).toEqual(NOTHING);
      expect(contender.aliveTimeout(site)).toEqual(NOTHING);
      expect(contender.victoryTimeout(site)).toEqual(NOTHING);
      expect(contender.leader).toBe(2);
    },
  );

  it("ignores a leader timeout on itself", () => {
    const alone = new Contender(0, 2);
    alone.leaderTimeout(1);
    alone.aliveTimeout(1);
    expect([alone.leader, alone.leaderTimeout(0)]).toEqual([0, NOTHING]);
  });
});
