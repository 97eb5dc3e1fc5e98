/** The scrollable sequence diagram, with a sentence for each step and a cursor on the current one. */
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { TraceView } from "../../reports/trace/page-data.ts";
import type { Size } from "../stage/boxes.ts";
import { ArrowMark } from "./diagram/arrow-mark.tsx";
import { DiagramKey } from "./diagram/diagram-key.tsx";
import { DiagramLabels, DiagramPicture } from "./diagram/diagram.tsx";
import { type Diagram, diagramOf } from "./diagram/geometry.ts";
import { MAX_NAME_WIDTH, MIN_SENTENCE_WIDTH } from "./diagram/lanes.ts";
import { xOf, type Row } from "./diagram/places.ts";
import { Sentences } from "./sentences.tsx";

interface Props {
  readonly view: TraceView;
  readonly step: number;
  readonly go: (step: number) => void;
  /** The space of the surrounding layout. The diagram is laid out again whenever it changes. */
  readonly room: Size | null;
}

/** Pixels kept visible above and below the current row. */
const MARGIN = 48;
/** The width in pixels of the sentences if the reader must scroll to them. */
const SCROLLED_SENTENCE_WIDTH = 330;

export const Swimlanes = ({ view, step, go, room }: Props) => {
  const { frame, diagram, fullWidth } = useFittedDiagram(view, room);
  const { rows, width, height } = diagram;
  const row = rows[step]!;
  const faultyRow = view.faultyStep && rows[view.faultyStep.step];
  // The faulty step is shown with what follows from it.
  const dimsLaterSteps = step > 0 && row !== rows.at(-1) && row !== faultyRow;
  const tone = view.isBad ? "bad" : "good";
  const currentArrows = diagram.arrows.filter(
    ({ flight }) => step > 0 && (flight.ended === step || flight.sent === step),
  );
  useLayoutEffect(
    () => scrollToRow(frame.current!, row, diagram, row === faultyRow),
    [row, diagram, room?.height],
  );

  const selectRow = ({ currentTarget, clientY }: MouseEvent): void => {
    const y = clientY - (currentTarget as Element).getBoundingClientRect().top;
    go(rows.findLast(({ top }) => top <= y)?.number ?? 0);
  };
  const outcome = view.trace.why === null ? "" : ` It ${view.end}.`;

  return (
    <div
      class="swimlanes"
      style={{ "--width": String(fullWidth) }}
      ref={frame}
      onScroll={({ currentTarget }) => markScrolled(currentTarget)}
      tabIndex={0}
      role="region"
      aria-label="sequence diagram"
    >
      <NodeNames view={view} diagram={diagram} />
      <div class="time" style={{ height: `${height}px` }}>
        <div class="cursor" style={extentOf(row)} />
        {faultyRow && <div class="faulty-row" style={extentOf(faultyRow)} />}
        <div onClick={selectRow}>
          <DiagramPicture diagram={diagram} title={`${view.heading}.${outcome}`} />
        </div>
        <svg class="diagram over" width={width} height={height} aria-hidden="true">
          {currentArrows.map((arrow) => (
            <ArrowMark arrow={arrow} isNow />
          ))}
        </svg>
        <DiagramLabels diagram={diagram} />
        <Sentences view={view} diagram={diagram} step={step} go={go} />
        <div class="veil" style={{ top: `${dimsLaterSteps ? row.top + row.height : height}px` }} />
      </div>
      {view.end !== "" && (
        <p class={`run-end ${tone}`}>
          {view.end}
          {view.propertyDoc && <q>{view.propertyDoc}</q>}
          {view.endValues?.map((text) => (
            <code>{text}</code>
          ))}
        </p>
      )}
      <DiagramKey diagram={diagram} involved={involvedNodesOf(view)} />
    </div>
  );
};

const extentOf = ({ top, height }: Row) => ({ top: `${top}px`, height: `${height}px` });

/**
 * Lays out the diagram for the width of its frame. The browser then wraps the sentences in the
 * remaining width, and a second layout makes each row as tall as its sentence.
 */
const useFittedDiagram = (view: TraceView, room: Props["room"]) => {
  const frame = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  const [heights, setHeights] = useState<readonly number[]>([]);
  const diagram = useMemo(() => diagramOf(view, width, heights), [view, width, heights]);

  useLayoutEffect(() => setWidth(frame.current!.clientWidth), [room]);
  useLayoutEffect(() => {
    const sentences = frame.current!.querySelectorAll<HTMLElement>(".sentences button");
    setHeights(Array.from(sentences, ({ offsetHeight }) => offsetHeight));
  }, [view, width]);

  const fits = diagram.width + MIN_SENTENCE_WIDTH <= width;
  return { frame, diagram, fullWidth: fits ? width : diagram.width + SCROLLED_SENTENCE_WIDTH };
};

/** Lets the style sheet say that there are earlier steps above the visible ones. */
const markScrolled = (box: HTMLElement): void => {
  box.toggleAttribute("data-scrolled", box.scrollTop > MARGIN / 2);
};

/**
 * Scrolls the diagram just enough to show a step and the node that takes it.
 * @param showsSequel whether to leave half of the remaining height to the later steps.
 */
const scrollToRow = (box: HTMLElement, row: Row, diagram: Diagram, showsSequel: boolean): void => {
  const headerHeight = box.firstElementChild?.clientHeight ?? 0;
  const above = row.top - MARGIN;
  const sequel = showsSequel ? (box.clientHeight - headerHeight - row.height) / 2 : 0;
  const below = row.top + row.height + headerHeight + Math.max(MARGIN, sequel);
  // The outcome follows the last row, and is shown with it. The top of a tall row takes precedence.
  const bottom = row === diagram.rows.at(-1) ? box.scrollHeight : below;
  const least = Math.min(row.top, bottom - box.clientHeight);
  box.scrollTop = Math.max(least, Math.min(above, box.scrollTop));
  markScrolled(box);

  const node = row.step?.node ?? null;
  const x = xOf(node, diagram);
  const isInside = x - MARGIN > box.scrollLeft && x + MARGIN < box.scrollLeft + box.clientWidth;
  if (node !== null && !isInside)
    box.scrollLeft = Math.min(x + box.clientWidth / 2, diagram.width) - box.clientWidth;
};

const involvedNodesOf = ({ isBad, trace }: TraceView): readonly string[] =>
  isBad ? (trace.why?.nodes ?? []) : [];

const NodeNames = ({ view, diagram }: Pick<Props, "view"> & { readonly diagram: Diagram }) => {
  const { lanes, nameLines } = diagram;
  const involved = involvedNodesOf(view);
  return (
    <div class="lanes" style={{ "--count": String(nameLines), "--room": `${MAX_NAME_WIDTH}px` }}>
      {lanes.map(({ node, x, isTraitor }, index) => (
        <span
          key={node}
          class={isTraitor ? "node traitor" : involved.includes(node) ? "node involved" : "node"}
          style={{ left: `${x}px`, "--index": String(index % nameLines) }}
          title={node}
        >
          {node}
          {isTraitor ? <small>traitor</small> : null}
        </span>
      ))}
    </div>
  );
};
