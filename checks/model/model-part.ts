/**
 * Reads the field `rule` of an error, such as `server.Vote` or `property exclusive`. A stored report
 * identifies the failing function by this name alone, so its forms are fixed, and only this file
 * takes them apart.
 */

/** The part of a model that a name refers to. `other` includes the rules of nodes. */
type ModelPart =
  | { readonly kind: "property" | "property-message"; readonly property: string }
  | {
      readonly kind:
        | "observation"
        | "within"
        | "initial"
        | "initially"
        | "recursion"
        | "obsolete"
        | "other";
    };

export const modelPartOf = (rule: string): ModelPart => {
  if (rule === "within" || rule === "initially" || rule === "recursion") return { kind: rule };
  if (rule.startsWith("initial.")) return { kind: "initial" };
  if (rule.startsWith("obsolete.")) return { kind: "obsolete" };
  if (rule.startsWith("observation of ")) return { kind: "observation" };

  const [, message, property] =
    /^(?:(message of )|predicate .+? of )?property (.*)/s.exec(rule) ?? [];
  if (property === undefined) return { kind: "other" };
  return { kind: message === undefined ? "property" : "property-message", property };
};

export const isModelPart = (rule: string, ...kinds: readonly ModelPart["kind"][]): boolean =>
  kinds.includes(modelPartOf(rule).kind);
