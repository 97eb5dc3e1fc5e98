/** Plays a draft move by move. The moves are not in the URL, since no URL may start a draft. */
import { useState } from "preact/hooks";
import type { PlayLink } from "../../../analyses/play/link.ts";
import { Board } from "../board.tsx";
import { type Checker, useAnswer } from "../checker.ts";
import { Outlook } from "../outlook.tsx";

export const DraftGame = ({
  checker,
  setting,
}: {
  readonly checker: Checker;
  readonly setting: PlayLink;
}) => {
  const [moves, setMoves] = useState<readonly string[]>([]);
  const link = { ...setting, moves };
  const { answer, problem, last } = useAnswer(checker, { ask: "position", link });
  const play = (move: string): void => void (answer && setMoves([...answer.played, move]));

  return (
    <div class="player" aria-busy={answer === null && problem === null}>
      <Outlook
        {...{ checker, link, problem, play, last }}
        position={answer}
        model={undefined}
        tour={undefined}
        more={null}
      >
        <button
          type="button"
          aria-disabled={moves.length === 0}
          onClick={() => setMoves(moves.slice(0, -1))}
        >
          Take back
        </button>
      </Outlook>
      {last && <Board position={last} play={play} isStale={problem !== null} showsRound />}
    </div>
  );
};
