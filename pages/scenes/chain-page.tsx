/**
 * Shows a chain of indistinguishable runs beside the impossibility proof, which keys and buttons
 * step through.
 */
import { useEffect, useRef, useState } from "preact/hooks";
import type { ScenesPage } from "../../checks/reports/render/page-document.ts";
import { Controls } from "../parts/controls.tsx";
import { useKeys, type Next } from "../parts/keys.ts";
import { Argument } from "./argument.tsx";
import { Chain } from "./chain.tsx";
import { highlightAfter } from "./highlight.ts";

/** Placeholder that is displayed and announced before the first sentence of the proof. */
const START = "before the first sentence";

export const ChainPage = ({ page }: { readonly page: ScenesPage }) => {
  const { chain, argument, duties, doubt, impossibility } = page;
  const [step, go] = useState(0);
  const [pointed, point] = useState<number | null>(null);
  const picture = useRef<HTMLDivElement>(null);
  const last = argument.length;
  const goTo = (next: Next): void => {
    point(null);
    go(next);
  };
  useKeys(last, goTo, isSideways);
  useEffect(() => {
    // Scroll to the proof's latest conclusion last, so that it is visible if not everything fits.
    for (const part of [".tie.meant", ".box.found"])
      picture.current?.querySelector(part)?.scrollIntoView({ block: "nearest", inline: "nearest" });
  }, [step]);
  const sentence = argument[step - 1]?.sentence ?? START;
  return (
    <div class="beside">
      <div class="chain-frame" ref={picture} tabIndex={0} role="region" aria-label="scenes">
        <Chain chain={chain} doubt={doubt} highlight={highlightAfter(argument, pointed ?? step)} />
      </div>
      <div class="reasoning">
        <section aria-label="conditions on a decision rule">
          <h2>Conditions on a decision rule</h2>
          <dl class="duties">
            {duties.map(({ name, text }) => (
              <div key={name}>
                <dt>{name}</dt>
                <dd>{text}</dd>
              </div>
            ))}
          </dl>
        </section>
        <section aria-label="why no rule meets them">
          <h2>Why no rule meets them</h2>
          <Argument argument={argument} step={step} go={goTo} point={point} />
          <div class="stepper">
            <p class="said" aria-hidden="true">
              {sentence}
            </p>
            <Controls step={step} last={last} go={goTo} sentence={sentence} />
          </div>
          <p class="stepping faint">
            <kbd>←</kbd> <kbd>→</kbd> one sentence
          </p>
        </section>
        <p class="conclusion">{impossibility}</p>
      </div>
    </div>
  );
};

/** Only the left and right arrow keys step through the proof; up and down scroll the page. */
const isSideways = (key: string): boolean => key === "ArrowLeft" || key === "ArrowRight";
