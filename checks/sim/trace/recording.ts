/** Records what a trace needs of a run, besides its log. */
import type { Log } from "../kernel/log.ts";
import type { Stage } from "../world/stage.ts";

export interface Recording {
  readonly stage: Stage;
  readonly log: Log;
}

/** Called before the world is set up. */
export const startRecording = (stage: Stage, log: Log): Recording => ({ stage, log });
