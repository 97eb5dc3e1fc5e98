/** Shows the source of the rules that fire in a step and, at the last step, of the property. */
import type { Excerpts } from "../../reports/render/page.ts";
import type { TraceView } from "../../reports/trace/page-data.ts";
import { isWorldTrace } from "../../results/narrowing.ts";
import { Source } from "../parts/source.tsx";

interface Props {
  readonly view: TraceView;
  readonly step: number;
  readonly excerpts: Excerpts;
}

export const SourcePanel = ({ view, step, excerpts }: Props) => {
  const { trace, steps } = view;
  const places = steps[step - 1]?.places ?? [];
  const property = step === trace.steps.length ? (trace.why?.source ?? null) : null;
  const rules = places.length === 1 ? "Rule" : "Rules";
  if (places.length === 0 && property === null) return null;

  return (
    <section class="panel sources" aria-label="source">
      {places.length === 0 ? null : <h2>{isWorldTrace(trace) ? "Source" : rules}</h2>}
      {places.map((place) => (
        <Source
          key={place}
          place={place}
          section={sectionAt(trace.steps[step - 1], place)}
          excerpt={excerpts[place]}
        />
      ))}
      {property === null ? null : (
        <>
          <h2>Property</h2>
          <Source place={property} section={null} excerpt={excerpts[property]} />
        </>
      )}
    </section>
  );
};

type TraceStep = TraceView["trace"]["steps"][number];

const sectionAt = (step: TraceStep | undefined, place: string): string | null =>
  step === undefined
    ? null
    : ([...step.reads, step].find(({ source }) => source === place)?.section ?? null);
