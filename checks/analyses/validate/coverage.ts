/** Counts which rules the run that explains a log has used, and the lines that it has undone. */
import type { RuleUse } from "../../results/validate-report.ts";
import { isEvent } from "./lines/handlers.ts";
import type { Setup } from "./lines/setup.ts";
import type { Point } from "./search/run.ts";

export class Coverage {
  undone = 0;
  /** Whether a logged message, timer or request has made a rule fire. */
  isExercised = false;
  readonly #uses = new Map<string, { -readonly [Name in keyof RuleUse]: RuleUse[Name] }>();

  constructor({ handlers }: Setup) {
    for (const handler of handlers.flatMap((ofNode) => [...ofNode.values()])) {
      const { kind, name, rules } = handler;
      if (isEvent(handler) || (kind === "restart" && rules.length > 0))
        this.#uses.set(name, { name, logged: 0, unlogged: 0, ignored: 0 });
    }
  }

  get rules(): readonly RuleUse[] {
    return [...this.#uses.values()];
  }

  add({ move, before, after }: Point): void {
    if (move!.undoes !== undefined) this.undone += after.cursor - before.cursor - 1;
    for (const { handler, step, isEnabled } of move!.taken) {
      const use = handler === null ? undefined : this.#uses.get(handler.name);
      if (use === undefined) continue;
      if (!isEnabled) use.ignored++;
      else if (step === null) use.unlogged++;
      else use.logged++;
      this.isExercised ||= isEnabled && step !== null && isEvent(handler!);
    }
  }
}
