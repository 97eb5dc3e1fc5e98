/**
 * The interactive trace viewer, in one frame that fills the rest of the screen. Tabs select the
 * sequence diagram or the stage. The panels of the current step lie beside the diagram, or in a
 * narrow frame behind a tab of their own. The reader plays the trace, or selects a step by slider,
 * keyboard or click.
 */
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Excerpts } from "../../reports/render/page.ts";
import type { TraceView } from "../../reports/trace/page-data.ts";
import { Controls, Keys } from "../parts/controls.tsx";
import { useKeys } from "../parts/keys.ts";
import { useRoom } from "../parts/room.ts";
import type { Size } from "../stage/boxes.ts";
import { Stage } from "../stage/stage.tsx";
import { Caption } from "./caption.tsx";
import { Changes } from "./changes.tsx";
import { FinalValues } from "./final-values.tsx";
import { stagingOf } from "./moments.ts";
import { usePlayback } from "./playback.ts";
import { PropertyStrip } from "./property-strip.tsx";
import { Refinement } from "./refinement.tsx";
import { Swimlanes } from "./swimlanes.tsx";
import { IDLE, StepPanel } from "./step-panel.tsx";
import { NodesPanel } from "./nodes-panel.tsx";
import { SourcePanel } from "./source-panel.tsx";
import { situationsOf, statesBefore } from "./situations.ts";
import "./trace.css";

interface Props {
  readonly view: TraceView;
  readonly excerpts: Excerpts;
  /** A step that the reader has chosen elsewhere on the page. Each new object shows it again. */
  readonly request?: { readonly step: number } | undefined;
}

/** Sizes in pixels. From the width `wide` on, the panels lie beside the diagram. */
const FRAME = { wide: 960, heightBelowFirstScreen: 600 } as const;
/**
 * Sizes in pixels. The stage leaves `margin` to its caption and to the timeline of the property. In
 * a frame narrower than `phone`, its labels need a height that the reader may have to scroll.
 */
const STAGE = { margin: 116, scrollbar: 12, phone: 600, phoneHeight: 480 } as const;

type Tab = "Diagram" | "Stage" | "Step" | "Specification";

export const Player = ({ view, excerpts, request }: Props) => {
  const last = view.trace.steps.length;
  const { step, lap, isPlaying, toggle, go } = usePlayback(view);
  const { frame, room } = useRoom(FRAME.heightBelowFirstScreen);
  const situations = useMemo(() => situationsOf(view), [view]);
  const { cast, momentAt } = useMemo(() => stagingOf(view, situations), [view, situations]);
  const moment = useMemo(() => momentAt(step), [momentAt, step]);
  useKeys(last, go);
  useEffect(() => {
    if (request === undefined) return;
    go(request.step);
    frame.current!.parentElement!.scrollIntoView();
  }, [request]);

  const isWide = room === null || room.width >= FRAME.wide;
  const tabs: Tab[] = ["Diagram", "Stage"];
  if (!isWide) tabs.push("Step");
  if (view.refinement) tabs.push("Specification");
  const [chosen, choose] = useState<Tab>("Diagram");
  const tab = tabs.includes(chosen) ? chosen : "Diagram";

  return (
    <div class="player">
      <div class="timeline">
        <div class="view-tabs" role="group" aria-label="view">
          {tabs.map((name) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === tab}
              onClick={() => choose(name)}
            >
              {name}
            </button>
          ))}
        </div>
        <Controls step={step} last={last} go={go} sentence={sentenceAt(view, step)}>
          <button type="button" class={isPlaying ? "play playing" : "play"} onClick={toggle}>
            {isPlaying ? "Pause" : "Play"}
          </button>
        </Controls>
      </div>
      <div class="columns" ref={frame} style={room ? { "--height": `${room.height}px` } : {}}>
        <div class="diagram-pane" hidden={tab !== "Diagram"}>
          <Swimlanes
            view={view}
            step={step}
            go={go}
            layout={`${tab} ${room?.width} ${room?.height}`}
          />
        </div>
        <div
          class="panels"
          hidden={tab !== (isWide ? "Diagram" : "Step")}
          tabIndex={0}
          role="region"
          aria-label="details"
        >
          <FinalValues view={view} end={situations[last]!} />
          <StepPanel view={view} step={step}>
            <Changes
              now={situations[step]!}
              before={statesBefore(view, step, situations[step - 1])}
              arrays={view.trace.arrays}
            />
          </StepPanel>
          <SourcePanel view={view} step={step} excerpts={excerpts} />
          <NodesPanel view={view} situation={situations[step]!} />
        </div>
        <div
          class="stage-pane"
          hidden={tab !== "Stage"}
          tabIndex={0}
          role="group"
          aria-label="state"
        >
          <Caption view={view} step={step} lap={lap} />
          {view.ownView?.problem && <p class="view-problem">{view.ownView.problem}</p>}
          <div class="stage-frame">
            {room && tab === "Stage" && (
              <Stage cast={cast} moment={moment} {...stageSizeIn(room)} />
            )}
          </div>
          <PropertyStrip view={view} step={step} go={go} />
          <Keys />
        </div>
        {view.refinement && (
          <div class="refinement-pane" hidden={tab !== "Specification"}>
            <Refinement view={view.refinement} step={step} go={go} />
          </div>
        )}
      </div>
    </div>
  );
};

const stageSizeIn = ({ width, height }: Size): Size =>
  width < STAGE.phone
    ? { width, height: Math.max(height - STAGE.margin, STAGE.phoneHeight) }
    : { width: width - STAGE.scrollbar, height: height - STAGE.margin };

const sentenceAt = ({ steps }: TraceView, step: number): string =>
  step === 0 ? "before the first step" : (steps[step - 1]?.sentence ?? IDLE);
