/** Schema of a line of the logs that `validate` reads, for the programs that write them. */
import { Schema as S } from "../../../models/language/schema.ts";
import { Anything, Finite, optional } from "../../results/fields.ts";
import { LOGGER_FIELDS } from "../../results/log.ts";

/** Declares an optional field that may also be null, as many serialisers write absent fields. */
const nullable = <T>(schema: S.Schema<T>, description: string) =>
  optional(S.NullOr(schema), description);

const Node = S.Union(S.String, S.Int).annotations({
  identifier: "Node",
  description: "A node's name in the model, or one of the names given to --nodes.",
});

const Fields = S.Record({ key: S.String, value: Anything }).annotations({
  identifier: "Fields",
  description: "Values by the model's field names. A set is a list; a map is an object or pairs.",
});

const Send = S.Struct({
  to: S.Union(Node, S.Array(Node)),
  tag: S.String,
  fields: nullable(Fields, "Some fields of the message."),
}).annotations({ identifier: "Send" });

const step = {
  on: nullable(S.String, "A message, timer or request of the model; or Crash, or Restart."),
  tag: nullable(S.String, "Stands for on, if that is omitted."),
  kind: nullable(S.String, "Ignored: an adapter's event has it."),
  round: nullable(S.Int, "Ignored: an adapter's event has it."),
  from: nullable(Node, "The sender of a message. Default: any node that has sent it."),
  fields: nullable(Fields, "The fields of the event. All values are tried for an omitted one."),
  partners: nullable(S.Array(Node), "The other nodes of a joint step. Default: any."),
  sends: nullable(S.Array(Send), "Some of the messages that the step sends."),
  state: nullable(Fields, "Some fields of the state after the step."),
  synced: nullable(S.Boolean, "This step and all earlier ones are durable."),
  discarded: nullable(S.Boolean, "The message must have been sent, but no rule runs."),
  initial: nullable(Fields, "Sets fields of the state, on trust, before the node's first event."),
};

const Ignored = S.Union(S.String, Finite).annotations({
  identifier: "Ignored",
  description: "A field of a logging library, which is not checked.",
});

export const LogLineDocument = S.Struct({
  version: nullable(S.Literal(1), "The version of the format. Default: 1."),
  node: nullable(Node, "Default: any node that can take the line."),
  seq: nullable(S.Int, "Counts the node's lines from 0 or 1. It may start again at a Restart."),
  lamport: nullable(S.Int, "The node's Lamport clock after the input."),
  vector: nullable(
    S.Union(S.Record({ key: S.String, value: S.Int }), S.Array(S.Int)),
    "The node's vector clock after the input: by the names of nodes, or in the model's order.",
  ),
  at: nullable(Finite, "When it happened by the node's own clock, in ms. Default: searched for."),
  steps: nullable(
    S.Array(S.Struct(step).annotations({ identifier: "Step" })),
    "Steps that precede the line's own. No other node's steps interleave.",
  ),
  ...step,
  ...Object.fromEntries(LOGGER_FIELDS.map((name) => [name, optional(Ignored)])),
}).annotations({ description: "One input of a node, logged before its messages leave." });
