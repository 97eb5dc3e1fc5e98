/** The sentence beside each step of the sequence diagram. */
import { memo } from "preact/compat";
import type { TraceStepView, TraceView } from "../../reports/trace/page-data.ts";
import { isWorldStep } from "../../results/narrowing.ts";
import type { Diagram } from "./diagram/geometry.ts";
import type { Row } from "./diagram/places.ts";
import { HEADING_HEIGHT } from "./diagram/rows.ts";
import { withoutLongRecords } from "./values.ts";

interface Props {
  readonly view: TraceView;
  readonly diagram: Diagram;
  readonly step: number;
  readonly go: (step: number) => void;
}

/**
 * In a trace of the simulator, sentences omit records of more characters than this. In a trace of a
 * model they omit all records, since the diagram's labels have the fields of the messages.
 */
const MAX_PAYLOAD = 20;

/** Only the sentences that become or stop being current are re-rendered. */
export const Sentences = ({ view, diagram, step, go }: Props) => (
  <ol class="sentences" style={{ left: `${diagram.width}px` }}>
    {diagram.rows.slice(1).map((row, index) => (
      <Sentence
        key={row.number}
        row={row}
        isNow={row.number === step}
        isFaulty={row.number === view.faultyStep?.step}
        step={view.steps[index]!}
        go={go}
      />
    ))}
  </ol>
);

interface SentenceProps extends Pick<Props, "go"> {
  readonly row: Row;
  readonly isNow: boolean;
  readonly isFaulty: boolean;
  readonly step: TraceStepView;
}

/** Only the current sentence is in the tab order; arrow keys reach the others. */
const Sentence = memo(({ row, isNow, isFaulty, step, go }: SentenceProps) => (
  <li
    class={row.isPast ? undefined : "aside"}
    style={{
      top: `${row.top}px`,
      height: `${row.height}px`,
      paddingTop: `${row.heading === null ? 0 : HEADING_HEIGHT}px`,
    }}
  >
    <button
      type="button"
      tabIndex={isNow ? 0 : -1}
      aria-current={isNow ? "step" : undefined}
      onClick={() => go(row.number)}
    >
      <b>{row.number}</b> {step.time === undefined ? null : <time>{`${step.time} `}</time>}
      <span>
        {withoutLongRecords(
          step.sentence ?? `${row.step!.node} is idle`,
          isWorldStep(row.step!) ? MAX_PAYLOAD : 0,
        )}
      </span>
      {isFaulty && <strong class="faulty-step"> faulty step</strong>}
      {step.time === undefined || step.details.length === 0 ? null : (
        <small>{step.details.join("; ")}</small>
      )}
    </button>
  </li>
));
