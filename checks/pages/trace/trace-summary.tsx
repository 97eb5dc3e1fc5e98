/** The summary of a trace: its outcome, the reason, and details on demand. */
import { capitalised } from "../../base/text.ts";
import type { Excerpts } from "../../reports/render/page.ts";
import type { TraceView } from "../../reports/trace/page-data.ts";
import { propertyMessageText } from "../../reports/trace/property-message.ts";
import { TimeAxis } from "../histories/time-axis.tsx";
import { Source } from "../parts/source.tsx";
import { isRecorded } from "./folding/key-steps.ts";
import { UnmatchedStep } from "./refinement.tsx";
import { printTraceValue } from "./values.ts";

interface Props {
  readonly view: TraceView;
  readonly status?: string;
  /** The model's source, from which to quote a short property that has no comment or message. */
  readonly excerpts?: Excerpts;
}

const MAX_QUOTED_LINES = 6;

export const TraceSummary = ({ view, status, excerpts = {} }: Props) => {
  const { propertyDoc, end, isBad, why, trace, faults, lies, heard, commands } = view;
  const isExplained = propertyDoc !== null || trace.why?.message !== undefined;
  const excerpt = isExplained ? undefined : excerpts[trace.why?.source ?? ""];
  // An invariant's own message says more than the step at which it fails, which is the last.
  const isWhyFolded =
    trace.why?.kind === "always" && trace.why.message !== undefined && !isRecorded(view);

  return (
    <section class={isBad ? "story is-bad" : "story"} aria-label="what happens, and why">
      <p class="why">
        {status && <b class="verdict-word">{status} </b>}
        <strong class={isBad ? "badge bad" : "badge good"}>{end}</strong>{" "}
        {propertyDoc && <q>{withoutName(propertyDoc, trace.why?.property ?? "")}</q>}
      </p>
      {view.error === undefined ? null : <p class="claim">{view.error}</p>}
      <PropertyMessage view={view} />
      {why && !isWhyFolded && <p class="claim cause">{why}</p>}
      {excerpt && excerpt.text.split("\n").length <= MAX_QUOTED_LINES && (
        <Source place={null} section={null} excerpt={excerpt} />
      )}
      {view.faultyStep && <p class="claim faulty-step">{view.faultyStep.sentence}</p>}
      {view.refinement && <UnmatchedStep view={view.refinement} />}
      {view.conflict === undefined ? null : (
        <div class="claim">
          {view.conflict.sentence}
          <TimeAxis axis={view.conflict.axis} name="the conflicting calls" />
        </div>
      )}
      <details>
        <summary>Details</summary>
        {isWhyFolded && <p>{why}</p>}
        <ObservedValues view={view} />
        <Sentences title="faults" sentences={faults} />
        <Sentences title="lies" sentences={lies} />
        <Sentences title="causal past of each node at the end" sentences={heard} />
        {trace.minimal ? null : <p>This trace may not be minimal.</p>}
        <h3>to see it again</h3>
        {commands.map((command) => (
          <pre key={command}>{command}</pre>
        ))}
      </details>
    </section>
  );
};

/** Drops the name with which a property's comment may begin, as in `IC2: if the commander…`. */
const withoutName = (comment: string, name: string): string =>
  comment.toLowerCase().startsWith(`${name.toLowerCase()}: `)
    ? capitalised(comment.slice(name.length + 2))
    : comment;

/** What the violated property says about the violation, word for word. */
export const PropertyMessage = ({ view }: { readonly view: TraceView }) => {
  const message = propertyMessageText(view.trace.why);
  return message === null ? null : <p class="claim">{message}</p>;
};

export const ObservedValues = ({ view: { trace, heading } }: { readonly view: TraceView }) => {
  const { property, seen } = trace.why ?? { property: "", seen: [] };
  return (
    <p class="seen">
      <span>{heading}</span>
      {seen.length === 0 ? null : (
        <span class="faint">{`final values that ${property} observes:`}</span>
      )}
      {seen.map(({ node, value }) => (
        <span key={node}>
          <b>{node ?? "history variable"}</b> <code>{printTraceValue(trace, value)}</code>
        </span>
      ))}
    </p>
  );
};

const Sentences = ({
  title,
  sentences,
}: {
  readonly title: string;
  readonly sentences: readonly string[];
}) =>
  sentences.length === 0 ? null : (
    <>
      <h3>{title}</h3>
      <ul>
        {sentences.map((sentence, index) => (
          <li key={index}>{sentence}</li>
        ))}
      </ul>
    </>
  );
