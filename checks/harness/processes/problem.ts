/** What reports say of a node's process. These types are published, so they need none of Node's. */

export interface ProgramProblem {
  readonly node: string;
  /** The line of the node's standard output, from 1; null if no line is at fault. */
  readonly line: number | null;
  readonly message: string;
  /** The last lines of the node's standard error. */
  readonly stderr: readonly string[];
}

/** The end of a log. */
export interface StderrTail {
  readonly node: string;
  readonly file: string;
  readonly text: string;
  readonly isCut: boolean;
}
