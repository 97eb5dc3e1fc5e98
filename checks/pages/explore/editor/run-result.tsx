/** Shows what has become of a draft: the verdict of its check with any trace, an error, or a game. */
import type { ComponentChildren } from "preact";
import { useErrorBoundary, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { counted } from "../../../base/text.ts";
import type { DraftResult } from "../../../reports/explore/document.ts";
import type { EndingView } from "../../../reports/render/ending.ts";
import { Rows } from "../../parts/summary.tsx";
import { Player } from "../../trace/player.tsx";
import { TraceSummary } from "../../trace/trace-summary.tsx";
import { DraftGame } from "./draft-game.tsx";
import type { DraftRun } from "./use-draft-run.ts";

interface Props {
  readonly run: DraftRun | null;
  /** The id of the slip that is shown, which may have no run. */
  readonly slip: string | undefined;
  /** Whether the text, the scenario or the bug has changed since the run began. */
  readonly isStale: boolean;
  readonly showError: () => void;
  /** What stands above the result. */
  readonly children: ComponentChildren;
}

export const RunResult = ({ run, slip, isStale, showError, children }: Props) => {
  const section = useRef<HTMLElement>(null);
  const line = run !== null && "error" in run ? run.error?.line : null;
  // The trace is not drawn again with each key that the user types.
  const body = useMemo(
    () =>
      run && (
        <Guarded key={run.kind}>
          <Body run={run} />
        </Guarded>
      ),
    [run],
  );

  // A narrow window has the result below the text. An error with a line is shown in the text, and
  // a user who has typed on is not interrupted.
  useLayoutEffect(() => {
    if ((run ?? slip) === undefined || run?.kind === "running" || line || isStale) return;
    requestAnimationFrame(() => {
      const box = section.current;
      box?.scrollTo(0, 0);
      if (box && box.getBoundingClientRect().top > innerHeight / 2) box.scrollIntoView();
    });
  }, [run?.kind, slip]);

  return (
    <section
      ref={section}
      class={`run-result is-${run?.kind ?? "empty"}${isStale ? " is-stale" : ""}`}
      aria-label="result"
      tabIndex={0}
    >
      {children}
      {isStale && (
        <p class="notice" role="status">
          <b>Out of date.</b> The text, the scenario or the bug has changed since this result.
        </p>
      )}
      {line && !isStale && (
        <button type="button" onClick={showError}>{`Go to line ${line}`}</button>
      )}
      {body}
    </section>
  );
};

/** Keeps a malformed reply, which a draft can forge, from breaking the rest of the page. */
const Guarded = ({ children }: { readonly children: ComponentChildren }) => {
  const [error] = useErrorBoundary();
  return error ? (
    <Verdict status="ERROR" tone="bad" headline="the result cannot be shown" />
  ) : (
    <>{children}</>
  );
};

const Body = ({ run }: { readonly run: DraftRun }) => {
  switch (run.kind) {
    case "running":
      return <p aria-busy="true">Running… {run.states > 0 && counted(run.states, "state")}</p>;
    case "stopped":
      return <Verdict status="INCOMPLETE" tone="doubtful" headline="stopped before a verdict" />;
    case "failed":
      return <Verdict status="ERROR" tone="bad" headline={run.error.message} />;
    case "checked":
      return <Checked result={run.result} />;
    case "playing":
      return <DraftGame checker={run.checker} setting={run.link} />;
  }
};

const Checked = ({ result: { ending, page, error } }: { readonly result: DraftResult }) => {
  if (!page) return <Verdict {...ending} />;
  const {
    traces: [view],
    excerpts,
    bounds,
  } = page;
  return (
    <>
      {error ? (
        <Verdict {...ending} />
      ) : (
        <div class="ending" role="alert">
          <TraceSummary
            status={ending.status}
            view={{ ...view, end: ending.headline }}
            excerpts={excerpts}
          />
          {ending.details.length > 0 && <p>{ending.details.join(" ")}</p>}
        </div>
      )}
      <Player view={view} excerpts={excerpts} />
      <div class="scope">
        <Rows rows={[...(error ? [] : ending.rows), ["bounds", bounds.join("; ")]]} />
      </div>
    </>
  );
};

const Verdict = ({ status, tone, headline, details = [], rows }: Partial<EndingView>) => (
  <div class="ending">
    <p role="alert">
      <strong class={`tone ${tone}`}>{status}</strong> {headline}
    </p>
    {details.map((detail) => (
      <p key={detail}>{detail}</p>
    ))}
    <Rows rows={rows} />
  </div>
);
