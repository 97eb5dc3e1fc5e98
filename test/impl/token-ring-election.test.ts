import { describe, expect, it } from "vitest";
import { type Frame, Member } from "../../impl/elections/token-ring-election.ts";

const list = (...members: number[]): Frame => ({ kind: "election", members });
const announcement = (leader: number, ...places: number[]): Frame => ({
  kind: "coordinator",
  leader,
  informed: places,
});

describe("a member of the ring election", () => {
  it("follows the highest position until that is reported down", () => {
    const member = new Member(0, 4);
    expect([member.leader, member.latest, member.down()]).toEqual([3, null, []]);
    expect(member.reportDown(3)).toEqual({ to: 1, frame: list(0) });
    expect([member.leader, member.down()]).toEqual([null, [3]]);
  });

  it("records the crash of a member other than the leader, and sends nothing", () => {
    const member = new Member(0, 4);
    expect([member.reportDown(2), member.reportDown(2)]).toEqual([null, null]);
    expect([member.leader, member.down()]).toEqual([3, [2]]);
  });

  it.each([0, -1, 4, 1.5])("ignores an invalid crash report for position %d", (position) => {
    const member = new Member(0, 4);
    expect([member.reportDown(position), member.down()]).toEqual([null, []]);
  });

  it("appends itself to an election message, and elects the highest once it returns", () => {
    const member = new Member(1, 4);
    expect(member.receive(list(0))).toEqual({ to: 2, frame: list(0, 1) });
    expect(member.leader).toBe(3);
    expect(member.receive(list(0, 1, 2))).toEqual({ to: 2, frame: announcement(2, 1) });
    expect(member.leader).toBe(2);
  });

  it("completes an election that another member started", () => {
    const member = new Member(2, 4);
    expect(member.receive(list(1, 2, 0))).toEqual({ to: 3, frame: announcement(2, 2) });
  });

  it("forwards a coordinator message once", () => {
    const member = new Member(2, 4);
    expect(member.receive(announcement(2, 0, 1))).toEqual({
      to: 3,
      frame: announcement(2, 0, 1, 2),
    });
    expect(member.receive(announcement(2, 0, 1, 2, 3))).toBeNull();
  });

  it("skips all crashed members, wrapping around the ring", () => {
    const member = new Member(2, 5);
    member.reportDown(0);
    member.reportDown(3);
    member.reportDown(1);
    expect(member.reportDown(4)).toEqual({ to: 2, frame: list(2) });
    expect(member.receive(list(2))).toEqual({ to: 2, frame: announcement(2, 2) });
    expect(member.receive(announcement(2, 2))).toBeNull();
    expect(member.leader).toBe(2);
  });

  it("resends its latest frame each time its successor is reported down", () => {
    const member = new Member(0, 5);
    member.receive(list(4));
    member.receive(list(3));
    expect(member.reportDown(2)).toBeNull();
    expect(member.reportDown(1)).toEqual({ to: 3, frame: list(3, 0) });
    expect(member.reportDown(3)).toEqual({ to: 4, frame: list(3, 0) });
  });

  it("starts a new election if the announced leader has crashed", () => {
    const member = new Member(0, 4);
    member.reportDown(3);
    member.reportDown(2);
    expect(member.receive(announcement(2, 1))).toEqual({ to: 1, frame: list(0) });
    expect(member.leader).toBeNull();
    expect(member.receive(list(0, 1, 2))).toEqual({ to: 1, frame: list(0) });
  });
});
