/**
 * Timeline of each property's truth value after every step. Properties that never change are
 * collapsed.
 */
import { memo } from "preact/compat";
import { useState } from "preact/hooks";
import { isWitnessKind, isLiveness } from "../../model/kinds.ts";
import type { TraceView } from "../../reports/trace/page-data.ts";

interface Props {
  readonly view: TraceView;
  readonly step: number;
  readonly go: (step: number) => void;
}

export const PropertyStrip = ({ view, step, go }: Props) => {
  const [showsAll, showAll] = useState(false);
  const truths = view.trace.why?.truths ?? [];
  const relevant = truths.filter((truth) => isRelevant(truth, view));
  const hiddenCount = truths.length - relevant.length;

  return (
    <div class="strip">
      {(showsAll ? truths : relevant).map((truth) => (
        <Property key={truth.property} truth={truth} view={view} step={step} go={go} />
      ))}
      {hiddenCount === 0 ? null : (
        <button
          type="button"
          class="more"
          aria-expanded={showsAll}
          onClick={() => showAll(!showsAll)}
        >
          {showsAll ? "fewer" : `and ${hiddenCount} more`}
        </button>
      )}
    </div>
  );
};

type Truth = NonNullable<TraceView["trace"]["why"]>["truths"][number];

/** The witnesses that a counterexample meets are collapsed too, since they read as successes. */
const isRelevant = ({ property, kind, holds }: Truth, { trace, isBad }: TraceView): boolean =>
  property === trace.why?.property ||
  (holds.some((value) => value !== holds[0]) && !(isBad && isWitnessKind(kind)));

const Property = ({ truth, view, step, go }: Props & { readonly truth: Truth }) => {
  const { property, kind, holds } = truth;
  const last = view.trace.steps.length;
  const holdsNow = holds[step] ?? false;
  const wasMet = holds.slice(0, step).includes(true);
  const choose = (event: MouseEvent): void => {
    const box = (event.currentTarget as HTMLElement).getBoundingClientRect();
    go(Math.min(last, Math.floor(((event.clientX - box.left) / box.width) * (last + 1))));
  };
  const cursorStyle = { left: `${(step / (last + 1)) * 100}%`, width: `${100 / (last + 1)}%` };

  return (
    <div class="property">
      <span class={property === view.trace.why?.property ? "name main" : "name"}>{property}</span>
      <span class="status">
        <span class={`now ${statusClassOf(holdsNow, kind)}`}>
          {statusLabelOf(holdsNow, wasMet, kind)}
        </span>
        {` at step ${isWitnessKind(kind) && wasMet ? holds.indexOf(true) : step}`}
      </span>
      <div class="cells" onClick={choose}>
        <Cells holds={holds} kind={kind} label={`${property}: ${view.timelines[property] ?? ""}`} />
        <i class="at" style={cursorStyle} />
      </div>
    </div>
  );
};

const statusClassOf = (holds: boolean, kind: string): string => {
  if (holds) return isWitnessKind(kind) ? "met" : "holds";
  return isWitnessKind(kind) || isLiveness(kind) ? "open" : "fails";
};

/**
 * Returns the label for a property's truth value at the displayed step of a trace. A reachability
 * goal that held at an earlier step but does not hold here is labelled "was met".
 */
const statusLabelOf = (holds: boolean, wasMet: boolean, kind: string): string => {
  if (!isWitnessKind(kind)) return holds ? "holds" : isLiveness(kind) ? "pending" : "fails";
  return holds ? "met" : wasMet ? "was met" : "not yet";
};

interface CellsProps {
  readonly holds: readonly boolean[];
  readonly kind: string;
  readonly label: string;
}

const Cells = memo(({ holds, kind, label }: CellsProps) => (
  <svg viewBox={`0 0 ${holds.length} 1`} preserveAspectRatio="none" role="img" aria-label={label}>
    {holds.map((value, index) => (
      <rect
        key={index}
        class={statusClassOf(value, kind)}
        x={index + 0.04}
        y={value ? 0.2 : 0}
        width={0.92}
        height={value ? 0.6 : 1}
      />
    ))}
  </svg>
));
