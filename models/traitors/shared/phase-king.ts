/** What the phase king algorithms share: the state and the properties of one phase. */
import { always, Schema as S, sometimes, vocabulary } from "../../language/protocol.ts";
import { Bit, BitVotes, isUnanimous, ofAllRoles } from "./thresholds.ts";

export const Phase = S.Struct({
  /** The node's preference at the start of the phase. */
  input: Bit,
  /** Its preference for the next phase; null until it is sure of one, or the king has spoken. */
  output: S.NullOr(Bit),
  preferences: BitVotes,
});
type Phase = typeof Phase.Type;

const { observe } = vocabulary({
  parameters: S.Struct({}),
  roles: { king: { state: Phase }, subject: { state: Phase } },
});

const change = ({ input, output }: Phase) => ({ input, hasChanged: (output ?? input) !== input });
const changes = observe({ king: change, subject: change });
const outputs = observe({ king: ({ output }) => output, subject: ({ output }) => output });

export const unanimityPersists = always(
  changes,
  (seen) => !isUnanimous(ofAllRoles(seen)) || !ofAllRoles(seen).some((p) => p.hasChanged),
);
export const loyalKingUnites = always(outputs, ({ king, subject }) =>
  king.every((own) => own === null || subject.every((output) => (output ?? own) === own)),
);
export const allFinish = sometimes(outputs, (seen) => !ofAllRoles(seen).includes(null));
export const oneChanges = sometimes(changes, (seen) => ofAllRoles(seen).some((p) => p.hasChanged));
