/**
 * The impossibility proof as a list of sentences. Hovering over one highlights the nodes and scenes
 * that it mentions.
 */
import { useLayoutEffect, useRef } from "preact/hooks";
import type { ArgumentStep } from "../../checks/reports/page/document.ts";

interface Props {
  readonly argument: readonly ArgumentStep[];
  /** 1-based number of the current proof sentence; 0 before the first. */
  readonly step: number;
  readonly go: (step: number) => void;
  readonly point: (step: number | null) => void;
}

export const Argument = ({ argument, step, go, point }: Props) => {
  const list = useRef<HTMLOListElement>(null);
  // Use a layout effect: focusing a sentence selects it, which must not undo a later key press.
  useLayoutEffect(() => {
    // Moves the focus only if it is already in the list.
    if (list.current?.contains(document.activeElement) === true)
      list.current.querySelector<HTMLElement>("[aria-current]")?.focus();
  }, [step]);
  return (
    <ol class="argument" ref={list} onMouseLeave={() => point(null)}>
      {argument.map(({ sentence }, at) => {
        const number = at + 1;
        return (
          <li key={number}>
            <button
              type="button"
              aria-current={number === step ? "step" : undefined}
              onClick={() => go(number)}
              onFocus={() => go(number)}
              onMouseEnter={() => point(number)}
            >
              <b>{number}</b> <span>{sentence}</span>
            </button>
          </li>
        );
      })}
    </ol>
  );
};
