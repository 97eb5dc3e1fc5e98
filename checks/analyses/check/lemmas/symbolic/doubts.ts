/** Words a candidate on symbolic graphs that was neither refuted nor found as a real run. */
import { listed } from "../../../../base/text.ts";
import { restrictToState } from "../../../../engine/lemmas/symbolic/selector.ts";
import { FAILED, type SymbolicEdge } from "../../../../engine/lemmas/symbolic/symbolic-node.ts";
import { locateSites } from "../../../../model/functions/syntax/unsupported.ts";
import { shortestEmittingPath } from "../waypoints.ts";
import { atomsOfCandidate, type Steering } from "./candidate.ts";

/** Of a longer path, only the last steps are shown. */
const MAX_SHOWN_STEPS = 6;

/** For each loyal node, the edges of a shortest path on which it does its share. */
const pathsOf = (steering: Steering) => {
  const { model, built, withGoals, candidate } = steering;
  const atoms = atomsOfCandidate(steering);
  return built.nodes.map(({ node }, at) => {
    const states = built.states[at]!;
    const { graph } = model.nodes[node.index]!;
    const { target } = withGoals.nodes[at]!.graph;
    const steps = shortestEmittingPath(withGoals, at, atoms, candidate.goal.atoms).flatMap(
      ({ vertex, edge }) => {
        const state = states[vertex % states.length]!;
        const taken = graph
          .edgesOf(state)
          .find((one: SymbolicEdge) => one.target === states[target[edge]! % states.length]);
        return taken === undefined ? [] : [{ state, edge: taken }];
      },
    );
    return { graph, steps };
  });
};

export const describeDoubt = (steering: Steering): string => {
  const paths = pathsOf(steering);
  const texts = paths.flatMap(({ graph, steps }) => {
    const tags = steps
      .filter(({ edge }) => edge.step.trigger.kind !== "start")
      .map(({ edge }) => edge.step.name.split(".").at(-1)!);
    const shown =
      tags.length > MAX_SHOWN_STEPS ? ["other events", ...tags.slice(-MAX_SHOWN_STEPS)] : tags;
    return shown.length === 0 ? [] : [`${graph.node.id} acts on ${shown.join(", then ")}`];
  });
  const forgotten = new Set(
    paths.flatMap(({ graph }) =>
      graph.layout.state.forgottenFields.map((field) => `${graph.node.role}.${field}`),
    ),
  );
  const votes = forgotten.size === 0 ? [] : [`which votes are in ${listed([...forgotten])}`];
  const hasCertificates = steering.model.shared.instance.signatures.certificates.some(
    ({ isMixed }) => isMixed,
  );
  const certificates = hasCertificates ? ["which certificate a loyal node has sent"] : [];
  const { nodes } = steering.model.shared.instance;
  const traitors = Array.from(steering.traitors, (index) => nodes[index]!.id);
  const lies = traitors.length === 0 ? [] : [`${listed(traitors)} may lie`];
  return (
    `lemmas could neither rule out nor find a run in which ${[...lies, ...texts].join("; ") || "no rule needs to fire"}. ` +
    `They forget ${listed([...votes, ...certificates, "that a message is consumed"])}. ` +
    "Where a rule counts votes, let it select those that it needs, as with atLeast(quorum, votes, { view, value }). Otherwise sample the scenario with simulate, or lower its parameters"
  );
};

export const describeFailure = (steering: Steering): string => {
  const { bdd } = steering.model.shared;
  const [cause = "a rule, an observation or within may fail"] = pathsOf(steering).flatMap(
    ({ graph, steps }) =>
      steps.flatMap(({ state, edge: { step, target } }) => {
        if (target !== FAILED) return [];
        const failing = restrictToState(bdd, step.failing, graph.bitsOf(state));
        const failure = step.failures.find(({ guard }) =>
          bdd.intersects(failing, restrictToState(bdd, guard, graph.bitsOf(state))),
        )!;
        const place = locateSites(failure.sites);
        return [`${step.name}${place === null ? "" : ` (${place})`} may ${failure.reason}`];
      }),
  );
  return `${cause}: ${describeDoubt(steering)}`;
};
