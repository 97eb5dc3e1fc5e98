/** Says whether the goal is reached, still reachable or out of reach, and offers the hint. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { fragmentOf, type PlayLink } from "../../checks/analyses/play/link.ts";
import { counted } from "../../checks/base/text.ts";
import type { ModelView, PositionView } from "../../checks/reports/explore/document.ts";
import { inWords } from "../trace/values.ts";
import { useAnswer, type Checker } from "./checker.ts";

interface Props {
  readonly checker: Checker;
  readonly link: PlayLink;
  readonly model: ModelView | undefined;
  /** Null until the worker has played the link, or if it could not: then `problem` says why. */
  readonly position: PositionView | null;
  readonly problem: string | null;
  /** The latest position, whose bounds and goals are shown in the meantime. */
  readonly last: PositionView | null;
  readonly play: (move: string) => void;
  readonly children: ComponentChildren;
}

export const Outlook = ({
  checker,
  link,
  model,
  position,
  last,
  play,
  children,
  ...props
}: Props) => {
  const [prolonged, prolong] = useState("");
  const length = prolonged === fragmentOf(link) ? "long" : "short";
  const isOpen = position !== null && !position.isOver;
  const asked = useAnswer(checker, isOpen ? { ask: "outlook", link, length } : null);
  const { answer } = asked;
  const problem = props.problem ?? asked.problem;
  const hint = answer?.moves?.[0];
  const state = problem ? "problem" : position?.isOver ? "over" : (answer?.verdict ?? "searching");
  return (
    <section class={`outlook is-${state}${position?.seeks ? " seeks" : ""}`} aria-label="outlook">
      <p role="status">
        {problem ??
          (position?.isOver ? (
            <Ending position={position} model={model} />
          ) : answer === null ? (
            "Searching…"
          ) : (
            <>
              <b>{answer.sentence}</b>{" "}
              <small>
                {answer.property === null ? answer.details : demandOf(model, answer.property)}
              </small>
            </>
          ))}
      </p>
      {answer?.isCut && length === "short" && (
        <button type="button" onClick={() => prolong(fragmentOf(link))}>
          Search longer
        </button>
      )}
      <button
        type="button"
        title="play the next step of a minimal counterexample"
        aria-disabled={hint === undefined}
        onClick={() => hint === undefined || play(hint)}
      >
        Hint
      </button>
      {last && props.problem === null && (
        <details class="terms">
          <summary>Goal and bounds</summary>
          <Terms position={last} model={model} />
        </details>
      )}
      {children}
      {position?.refusal && (
        <p class="refusal" role="alert">
          {`The run stops before move ${position.played.length + 1}: ${inWords(position.refusal)}.`}
        </p>
      )}
    </section>
  );
};

type Shown = { readonly position: PositionView } & Pick<Props, "model">;

/** The sentences of a report are not used: they count a trace's steps, and the page counts moves. */
const Ending = ({ position: { view }, model }: Shown) => {
  const { loop, steps, why } = view.trace;
  const cycle = loop === undefined ? null : steps.length - loop;
  return (
    <>
      <strong class={view.isBad ? "badge bad" : "badge good"}>{view.end}</strong>{" "}
      {cycle === 0 && "A fair run can stay in this state forever. "}
      {cycle !== null &&
        cycle > 0 &&
        `A fair run can repeat the last ${counted(cycle, "move")} forever. `}
      <small>{demandOf(model, why!.property)}</small>
    </>
  );
};

const Terms = ({ position, model }: Shown) => {
  const { title, goals, seeks, notChecked, bounds } = position;
  return (
    <>
      <ul>
        {goals.map((goal) => (
          <li key={goal}>
            {seeks ? "Meet" : "Violate"} <b>{goal}</b>. {docOf(model, goal)}
          </li>
        ))}
      </ul>
      {notChecked.length > 0 && <p>{`Not checked: ${notChecked.join(", ")}.`}</p>}
      <p>{`${title}: ${bounds.join("; ")}.`}</p>
    </>
  );
};

/** The property of one node has the node in brackets after the declared name. */
const docOf = (model: Props["model"], goal: string): string =>
  model?.properties.find(({ name }) => name === goal.replace(/\[.*\]$/, ""))?.doc ?? "";

/** Alone, the comment of a violated property would read as what has happened. */
const demandOf = (model: Props["model"], goal: string): string => {
  const doc = docOf(model, goal);
  return doc === "" ? "" : `The property says: “${doc}”`;
};
