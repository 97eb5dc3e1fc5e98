/** Reporter that prints one JSON document, which `merge` can read. */
import { jsonText } from "../render/terminal.ts";
import { documentReporter, type RerunCommand, type Reporter } from "./reporter.ts";

export const jsonReporter = (again: RerunCommand): Reporter =>
  documentReporter((run) => {
    const nightly = run.nightly?.map((check) => ({ ...check, command: again(check) }));
    return jsonText(nightly === undefined ? run : { ...run, nightly });
  });
