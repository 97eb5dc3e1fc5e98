/** Renders the counterexample of a world for a terminal. */
import type { WorldReport } from "../../results/world-report.ts";
import { paint, sanitize, wrapped } from "../text/terminal.ts";

export const worldTraceText = ({ schedule, property, reason }: WorldReport): readonly string[] =>
  schedule === null
    ? []
    : [
        paint("bad", sanitize(`violates ${property}`)),
        ...[...schedule.deviations, ...(reason === null ? [] : [reason])].map((text) =>
          wrapped("  ", sanitize(text)),
        ),
      ];
