/** The texts in a state diagram, which the page and the Mermaid document share. */
import { counted, listed, sanitize } from "../../base/text.ts";
import type { DiagramTransition, StateDiagram } from "../../results/state-diagram.ts";

export interface LabelledDiagram {
  readonly title: string;
  readonly states: readonly {
    readonly heading: readonly string[];
    /** The steps that stay in the state. As in UML, they are listed inside its box. */
    readonly internal: readonly string[];
    readonly isInitial: boolean;
  }[];
  /** One arrow for each ordered pair of states, with a line for each of its events. */
  readonly arrows: readonly {
    readonly from: number;
    readonly to: number;
    readonly lines: readonly string[];
  }[];
}

export const labelDiagram = (diagram: StateDiagram): LabelledDiagram => {
  const { role, fields, omitted, transitions } = diagram;
  const rest = omitted === 0 ? "" : ` (without ${counted(omitted, "further state")})`;

  const states = diagram.states.map(({ values, isInitial }, state) => ({
    heading: values.map((value, at) =>
      sanitize(fields.length > 1 ? `${fields[at]}: ${value}` : value),
    ),
    internal: transitions.filter(({ from, to }) => from === state && to === state).map(labelOf),
    isInitial,
  }));

  const moves = transitions.filter(({ from, to }) => from !== to);
  const arrows = [...Map.groupBy(moves, ({ from, to }) => `${from} ${to}`).values()].map(
    (group) => {
      const { from, to } = group[0]!;
      return { from, to, lines: group.map(labelOf) };
    },
  );
  return { title: sanitize(`${role}: ${listed(fields)}${rest}`), states, arrows };
};

/** The most alternative sets of messages that a label lists one by one. */
const MAX_ALTERNATIVES = 3;

/** Formats a transition as statecharts do: `Prepare / Vote`, or `Ask / No, or Log and Yes`. */
const labelOf = ({ event, sends }: DiagramTransition): string => {
  const tags = [...new Set(sends.flat())];
  if (tags.length === 0) return sanitize(event);

  const alternatives = sends.map((sent) => sent.join(" and ") || "nothing");
  const separator = sends.some(({ length }) => length > 1) ? ", or " : " or ";
  const isBrief = alternatives.length <= MAX_ALTERNATIVES;
  return sanitize(
    `${event} / ${isBrief ? alternatives.join(separator) : `any of ${tags.join(", ")}`}`,
  );
};
