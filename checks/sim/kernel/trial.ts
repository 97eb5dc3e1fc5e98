/** A *trial* says which requests of `w.races` a run sends, and how. It is part of a schedule. */

export interface RaceTrial {
  /**
   * `race` sends two requests at once, `serial` one after the other, and `retry` repeats one.
   * `patient` is like `serial`, but waits beyond the option `quiet` for late background work.
   * Without requests, it shows what scheduled jobs write.
   */
  readonly kind: "race" | "serial" | "patient" | "retry";
  readonly names: readonly string[];
  /** Identifies the trial in replay tokens and reports, as in `race pay+cancel`. */
  readonly key: string;
}

const TRIAL = /^(?:race [^#+]+\+|(?:serial|patient) (?:[^#+]+\+)?|retry )[^#+]+$/;

export const createTrial = (kind: RaceTrial["kind"], names: readonly string[]): RaceTrial => ({
  kind,
  names,
  key: `${kind} ${names.join("+")}`,
});

export const isSerialTrial = ({ kind }: RaceTrial): boolean =>
  kind === "serial" || kind === "patient";

/** Parses the part of a replay token that follows its seed; null if that is no trial. */
export const parseTrial = (text: string, seed: number): RaceTrial | null => {
  if (!TRIAL.test(text)) return null;

  const [word, ...rest] = text.split(" ");
  // `5; serial a` is an older spelling of `5; patient a`.
  const kind = word === "serial" && seed === 5 ? "patient" : (word as RaceTrial["kind"]);
  return createTrial(kind, rest.join(" ").split("+"));
};
