/** Says which default of the scenario a run contradicts, and how to state that the default holds. */
import { type Assumption, assume, assumptionText } from "../../results/assumptions.ts";
import { acceptsLine } from "../../results/caveats.ts";
import type { Counterexample, Relaxation } from "../../results/trace.ts";

const connections = (setting: string): string => `connections: { ${setting} }`;

const DEFAULTS: Record<
  Relaxation["kind"],
  (roles: readonly string[]) => readonly [assumption: Assumption, line: string]
> = {
  "unnoticed-crash": (roles) => [
    assume("unnoticed-crash", roles.join(" or "), "undeclared connection"),
    connections("of: []"),
  ],
  "closes-first": (roles) => [
    assume("closes-first", roles.join(" or ")),
    connections(`closesFirst: [${roles.map((role) => `"${role}"`).join(", ")}]`),
  ],
  "no-half-open": () => [assume("no-half-open"), connections("halfOpen: []")],
  "no-read-after-close": () => [assume("no-read-after-close"), connections("readsAfterClose: []")],
  "no-rerouted-reply": () => [assume("no-rerouted-reply"), connections("reroutesReplies: false")],
  "crash-resets-links": () => [assume("crash-resets-links"), "resetsLinks: true"],
  "inbox-order": () => [assume("inbox-order"), 'inboxOrder: "fixed"'],
  "turn-order": () => [assume("turn-order"), acceptsLine(["turn-order"])],
};

/** In a run of a store, no message is read late: one stays unread, and so its call never fails. */
const AT_THE_CLOSE = " (its messages are then dropped, and any call of a store on it fails)";

/** Only the last relaxation is named, since the check has passed with all the others. */
export const relaxedTexts = ({ relaxed = [] }: Counterexample): readonly string[] =>
  relaxed.slice(-1).map(({ kind, roles = [] }) => {
    const [assumption, line] = DEFAULTS[kind](roles);
    const gloss = kind === "no-read-after-close" ? AT_THE_CLOSE : "";
    return `This run contradicts the default that ${assumptionText(assumption)}${gloss}; if your system guarantees that, add ${line} to the scenario.`;
  });
