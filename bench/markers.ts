/**
 * Maps source lines of the engine to phases of the search. The engine marks them with comments like
 *
 *     // phase: probing
 *
 * on a separate line before a statement, so that the compiler keeps them. A marker applies until
 * the next one in the file, regardless of block and function boundaries; `// phase: other` ends it.
 * Lines without a phase are `other`; if no file has markers, all lines are `unmarked`.
 */
export const PHASES = [
  "successors",
  "symmetry",
  "hashing",
  "probing",
  "appending",
  "judging",
  "growing",
] as const;
export type Phase = (typeof PHASES)[number] | "other" | "unmarked";

export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

const MARKER = /^\s*\/\/ phase: *(.*?)\s*$/;

const isKnown = (name: string): name is Phase =>
  name === "other" || PHASES.some((phase) => phase === name);

/**
 * Maps 1-based line numbers to phases. The files' line numbers must be disjoint: see
 * `padToDisjointLines`.
 */
export const phasesByLine = (texts: readonly SourceFile[]): ReadonlyMap<number, Phase> => {
  const phases = new Map<number, Phase>();
  for (const { path, text } of texts) {
    let phase: Phase = "other";
    for (const [index, line] of text.split("\n").entries()) {
      const [, name] = MARKER.exec(line) ?? [];
      if (name !== undefined && !isKnown(name))
        throw new Error(
          `${path} marks the phase "${name}", which is not one of ${PHASES.join(", ")}`,
        );
      phase = name ?? phase;
      if (phase !== "other") phases.set(index + 1, phase);
    }
  }
  return phases;
};

/**
 * Pads source files with empty lines so that no two share line numbers. V8 profiles give the line
 * of an inlined function, but not its file.
 */
export const padToDisjointLines = (texts: readonly SourceFile[]): readonly SourceFile[] => {
  let lines = 0;
  return texts.map(({ path, text }) => {
    const moved = "\n".repeat(lines) + text;
    lines = moved.split("\n").length;
    return { path, text: moved };
  });
};
