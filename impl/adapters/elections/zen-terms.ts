/**
 * Conformance adapter for Elasticsearch 7's election. In the model, a cluster state is a list of
 * changes, and a node joins a candidate without being asked.
 */
import { adapt, field } from "../../adapter.ts";
import zenTerms, { type ClusterState } from "../../elections/zen-terms.ts";

type Changes = readonly { readonly term: number; readonly value: number }[];

const changesOf = ({ contents }: ClusterState): Changes => JSON.parse(contents);
const stateOf = (changes: Changes): ClusterState => ({
  term: changes.at(-1)?.term ?? 0,
  version: changes.length,
  contents: JSON.stringify(changes),
});

export default adapt(() => zenTerms({ initial: "[]" }), {
  names: { Ack: "accepted" },
  messages: {
    join: { last: field("accepted") },
    publish: { state: { toCore: stateOf, toModel: changesOf } },
  },
  inputs: {
    StartJoin: ({ candidate, term }, { numberOf }) => [
      { kind: "message", from: numberOf(candidate), message: { kind: "start-join", term } },
    ],
    Change: ({ value }, _, { core }) => {
      const { term, state } = core.coordinator.saved;
      const { contents } = stateOf([...changesOf(state), { term, value }]);
      return [{ kind: "request", request: { kind: "publish", contents } }];
    },
  },
  roles: {
    node: ({ coordinator: { saved, joins, published, holders } }, { setOf }) => ({
      phase: published !== null ? "master" : joins === null ? "started" : "joined",
      term: saved.term,
      accepted: changesOf(saved.state),
      joins: setOf(joins ?? []),
      published: published === null ? [] : changesOf(published),
      acks: setOf(holders),
    }),
  },
});
