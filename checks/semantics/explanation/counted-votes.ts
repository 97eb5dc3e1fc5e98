/**
 * Recovers the messages behind a step that counts several votes at once (`countsVotes`). Such a step
 * records its last vote in full, but only the voters of the others.
 */
import { isRecord } from "../../base/values.ts";
import { sameJson } from "../../model/schema/to-json.ts";
import type { Counterexample, Json, Message } from "../../results/trace.ts";

type VotingTrace = Pick<Counterexample, "steps"> &
  Partial<Pick<Counterexample, "sent" | "traitors">>;

/** Whether the votes of a message type carry their voter's signature. */
export type IsSignedVote = (to: string, tag: string) => boolean;

/**
 * Returns the votes that the step at `index` counts besides its own message. A signed vote that its
 * loyal voter has not sent to this node comes from the traitor that forwards it.
 * @param isSigned by default, a vote is taken to be signed if it has the form `{vote: {by}}`.
 */
export const votesCountedAt = (
  { steps, sent = [], traitors = [] }: VotingTrace,
  index: number,
  isSigned: IsSignedVote = () => true,
): readonly Message[] => {
  const { node: to, from, message, counted = [] } = steps[index]!;
  if (to === null || from === null || message === null) return [];

  const { tag } = message;
  return counted.map((voter) => {
    const asRecorded = { from: voter, to, ...message };
    if (!isSigned(to, tag) || signerOfVote(message.payload) === null) return asRecorded;

    const sends = [
      ...sent.filter((initial) => initial.from === voter),
      ...steps
        .slice(0, index)
        .filter((step) => [step, ...step.partners].some(({ node }) => node === voter))
        .flatMap((step) => step.sends),
    ];
    const wasSent = (payload: Json): boolean =>
      sends.some((send) => send.to === to && send.tag === tag && sameJson(send.payload, payload));
    if (wasSent(message.payload)) return asRecorded;

    const payload = withVoteSigner(message.payload, voter);
    const isDirect = traitors.includes(voter) || wasSent(payload);
    return { ...asRecorded, from: isDirect ? voter : from, payload };
  });
};

/** Returns the messages in flight at the end. A trace's `pending` also has votes that were counted. */
export const uncountedPending = (
  trace: VotingTrace & Pick<Counterexample, "pending">,
): readonly Message[] => {
  const votes = trace.steps.flatMap((_, index) => votesCountedAt(trace, index));
  return trace.pending.filter((message) => !votes.some((vote) => sameJson(vote, message)));
};

/** Returns the signer of a payload such as `{vote: {view: 1, by}}`; null if it has another form. */
export const signerOfVote = (payload: Json): string | null => {
  const [vote, ...others] = isRecord(payload) ? Object.values(payload) : [];
  const signer = others.length === 0 && isRecord(vote) ? vote["by"] : null;
  return typeof signer === "string" ? signer : null;
};

/** Replaces the signer in the payload of a signed vote, or removes it if `by` is null. */
export const withVoteSigner = (payload: Json, by: string | null): Json => {
  const [field, vote] = Object.entries(payload as Record<string, Record<string, Json>>)[0]!;
  const { by: _, ...contents } = vote;
  return { [field]: by === null ? contents : { ...vote, by } };
};
