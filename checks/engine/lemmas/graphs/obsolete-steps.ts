/**
 * Finds the steps of local graphs that contradict a model's `obsolete` declaration. No proof relies
 * on `obsolete`, but a search rejects a wrong declaration, and the verdict should not depend on the
 * method. A valid model may have such steps if no run takes them.
 */
import { NONE } from "../../../semantics/network/events.ts";
import { EDGE_WIDTH, type LocalExploration } from "./exploration.ts";

/**
 * Returns each loyal node's steps that contradict `obsolete`, as `from * vertices + to`.
 * @throws InvalidModel
 */
export const stepsRefutingObsolete = ({
  calls,
  classes,
  graphs,
  messages,
}: LocalExploration): readonly (readonly number[])[] =>
  classes.members.map(({ node, first, swap }) => {
    const { vertices } = graphs.get(first.index)!;
    const locals = vertices.map(({ local }) =>
      local === NONE || swap === null ? local : swap.localOf(first.index, local),
    );
    const tests = calls.tables.obsolete.refutationTests(node, locals, [...messages.keys()]);
    if (tests.length === 0) return [];

    const refuting: number[] = [];
    // Many edges join the same two vertices, and need only one test.
    const lastSourceOf = new Int32Array(vertices.length).fill(NONE);
    for (const [from, { edges }] of vertices.entries()) {
      calls.charge(edges.length >> 4);
      for (let at = 0; at < edges.length; at += EDGE_WIDTH) {
        const to = edges[at + 1]!;
        if (lastSourceOf[to] === from) continue;
        lastSourceOf[to] = from;
        if (tests.some((isRefuted) => isRefuted(from, to)))
          refuting.push(from * vertices.length + to);
      }
    }
    return refuting;
  });
