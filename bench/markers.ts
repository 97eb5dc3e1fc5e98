/**
 * Maps lines of the engine to phases of the search. The engine marks them with comments such as
 *
 *     // phase: probing
 *
 * on a line of their own before a statement, so that the compiler keeps them. A marker holds until
 * the next one in the file, whatever blocks and functions end in between; `// phase: other` ends
 * it. Lines without a phase are `other`; if no file has markers, all lines are `unmarked`.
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

export interface Text {
  readonly path: string;
  readonly text: string;
}

const MARKER = /^\s*\/\/ phase: *(.*?)\s*$/;

const isKnown = (name: string): name is Phase =>
  name === "other" || PHASES.some((phase) => phase === name);

/** The phase of each line, counted from 1. No two texts may share line numbers: see `apart`. */
export const phasesByLine = (texts: readonly Text[]): ReadonlyMap<number, Phase> => {
  const phases = new Map<number, Phase>();
  for (const { path, text } of texts) {
    let phase: Phase = "other";
    for (const [index, line] of text.split("\n").entries()) {
      const [, name] = MARKER.exec(line) ?? [];
      if (name !== undefined && !isKnown(name))
        throw new Error(`${path} marks the phase "${name}", which is none of ${PHASES.join(", ")}`);
      phase = name ?? phase;
      if (phase !== "other") phases.set(index + 1, phase);
    }
  }
  return phases;
};

/**
 * Pads every text with empty lines so that no two share line numbers. Profiles give the line of an
 * inlined function, but not its file.
 */
export const apart = (texts: readonly Text[]): readonly Text[] => {
  let lines = 0;
  return texts.map(({ path, text }) => {
    const moved = "\n".repeat(lines) + text;
    lines = moved.split("\n").length;
    return { path, text: moved };
  });
};
