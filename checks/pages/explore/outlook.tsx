/**
 * The playground's status bar. It searches from the current position, says whether the player's
 * goal is reached, still reachable or unreachable, and offers the next move towards it as a hint. A
 * guided tour words the result for beginners, and folds the checker's verdict under "Details".
 */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { fragmentOf, type PlayLink } from "../../analyses/play/link.ts";
import { counted } from "../../base/text.ts";
import type { ModelView, OutlookView, PositionView } from "../../reports/explore/document.ts";
import { propertyMessageText } from "../../reports/trace/property-message.ts";
import { useAnswer, type Checker } from "./checker.ts";
import { endingInTour, outlookInTour } from "./tour-words.ts";
import type { Tour } from "./tours/tour.ts";

interface Props {
  readonly checker: Checker;
  readonly link: PlayLink;
  readonly model: ModelView | undefined;
  readonly tour: Tour | undefined;
  /** The position after the URL's moves; null while it is computed, or if `problem` is set. */
  readonly position: PositionView | null;
  readonly problem: string | null;
  /** The last known position, whose bounds and goals are shown while `position` is null. */
  readonly last: PositionView | null;
  readonly play: (move: string) => void;
  /** Extra content at the end of the "Details" section, shown only in a guided tour. */
  readonly more: ComponentChildren;
  readonly children: ComponentChildren;
}

/**
 * Asks the checker what can still happen from `position`, and shows the answer. Each position gets
 * a short search first. If a limit stops that search, a button offers a long search, which applies
 * only to the link for which it was pressed (`longSearchLink`).
 */
export const Outlook = ({ checker, link, model, tour, position, last, play, ...props }: Props) => {
  const [longSearchLink, searchLonger] = useState("");
  const length = longSearchLink === fragmentOf(link) ? "long" : "short";
  const isOpen = position !== null && !position.isOver;
  const request = useAnswer(checker, isOpen ? { ask: "outlook", link, length } : null);
  const { answer } = request;
  const problem = props.problem ?? request.problem;
  const hint = answer?.moves?.[0];
  const state = problem ? "problem" : position?.isOver ? "over" : (answer?.verdict ?? "searching");
  const known = position !== null && (position.isOver || answer !== null) && { position, answer };
  const verdict = known && <Verdict {...known} model={model} />;
  const tourVerdict = tour && known && <TourVerdict {...known} tour={tour} />;
  const status = tour ? tourVerdict || "Looking ahead…" : verdict || "Searching…";

  return (
    <section
      class={`outlook is-${state}${position?.seeks ? " seeks" : ""}`}
      aria-label={tour ? "what can happen" : "outlook"}
    >
      <p role="status">{problem ?? status}</p>
      {answer?.isCut && length === "short" && (
        <button type="button" onClick={() => searchLonger(fragmentOf(link))}>
          {tour ? "Look further" : "Search longer"}
        </button>
      )}
      <button
        type="button"
        title={tour ? "play a good step for me" : "play the next step of a minimal counterexample"}
        aria-disabled={hint === undefined}
        onClick={() => hint === undefined || play(hint)}
      >
        Hint
      </button>
      {last && props.problem === null && (
        <details class="terms">
          <summary>{tour ? "Details" : "Goal and bounds"}</summary>
          {tour && <p>{verdict}</p>}
          <GoalsAndBounds position={last} model={model} />
          {tour && props.more}
        </details>
      )}
      {props.children}
      {position?.refusal && (
        <p class="refusal" role="alert">
          {tour
            ? `Step ${position.played.length + 1} of this link is not possible.`
            : `The run stops before step ${position.played.length + 1}: ${position.refusal}.`}
        </p>
      )}
    </section>
  );
};

type PositionProps = { readonly position: PositionView } & Pick<Props, "model">;

interface SearchResult {
  readonly position: PositionView;
  /** The result of the search from `position`; null if the goal is already reached. */
  readonly answer: OutlookView | null;
}

const TourVerdict = ({ tour, position, answer }: SearchResult & { readonly tour: Tour }) => {
  const [sentence, remark] =
    answer === null ? endingInTour(tour, position) : outlookInTour(tour, position, answer);
  const badge = position.view.isBad ? "badge bad" : "badge good";
  return (
    <>
      <strong class={answer === null ? badge : undefined}>{sentence}</strong>{" "}
      <small>{remark}</small>
    </>
  );
};

const Verdict = ({ position, answer, model }: SearchResult & PositionProps) =>
  answer === null ? (
    <Ending position={position} model={model} />
  ) : (
    <>
      <b>{answer.sentence}</b>{" "}
      <small>
        {answer.property === null ? answer.details : quotedDocOf(model, answer.property)}
      </small>
    </>
  );

/**
 * Describes a run that has reached the player's goal. It does not reuse the wording of reports,
 * which count the steps of a trace where the playground counts the player's moves.
 */
const Ending = ({ position: { view }, model }: PositionProps) => {
  const { loop, steps, why } = view.trace;
  const cycle = loop === undefined ? null : steps.length - loop;

  return (
    <>
      <strong class={view.isBad ? "badge bad" : "badge good"}>{view.end}</strong>{" "}
      {cycle === 0 && "A fair run can stay in this state forever. "}
      {cycle !== null &&
        cycle > 0 &&
        `A fair run can repeat the last ${counted(cycle, "step")} forever. `}
      {propertyMessageText(why)} <small>{quotedDocOf(model, why!.property)}</small>
    </>
  );
};

const GoalsAndBounds = ({ position, model }: PositionProps) => {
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

/**
 * Returns the comment on a property in the model's source, or "". A per-node property such as
 * `served[client1]` is looked up under its declared name, `served`.
 */
const docOf = (model: Props["model"], goal: string): string =>
  model?.properties.find(({ name }) => name === goal.replace(/\[.*\]$/, ""))?.doc ?? "";

/**
 * Quotes the comment on a property. Without "The property says", the comment on a violated property
 * would read as a description of what has happened.
 */
const quotedDocOf = (model: Props["model"], goal: string): string => {
  const doc = docOf(model, goal);
  return doc === "" ? "" : `The property says: “${doc}”`;
};
