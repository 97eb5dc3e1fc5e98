/** Shows, on request, why a Byzantine model's decision rule works, or why none can. */
import { useState } from "preact/hooks";
import type { PlayLink } from "../../checks/analyses/play/link.ts";
import { ScenesBody } from "../scenes/scenes-page.tsx";
import { useAnswer, type Checker } from "./checker.ts";

interface Props {
  readonly checker: Checker;
  readonly link: PlayLink;
  /** How a command line names the model. */
  readonly file: string;
  readonly startsOpen: boolean;
}

export const Why = ({ checker, link, file, startsOpen }: Props) => {
  const [isOpen, open] = useState(startsOpen);
  const question = { ask: "scenes", link: { ...link, moves: [] }, file } as const;
  const { answer, problem } = useAnswer(checker, isOpen ? question : null);
  return (
    <details class="why-all" open={isOpen} onToggle={(event) => open(event.currentTarget.open)}>
      <summary>Why?</summary>
      {isOpen && (answer ? <ScenesBody page={answer} /> : <p>{problem ?? "Searching…"}</p>)}
    </details>
  );
};
