/** The faults that the scenario's budgets allow now. With one selected, a click on the stage injects it. */
import type { MoveView } from "../../checks/reports/explore/document.ts";

const TOOLS = {
  lie: "Lie",
  crash: "Crash",
  "mid-step": "Crash mid-step",
  "power-loss": "Power loss",
  pause: "Pause a node",
  drop: "Drop",
  duplicate: "Duplicate",
  partition: "Partition",
  "one-way": "One-way partition",
  disconnect: "Disconnect",
  suspect: "False suspicion",
  drift: "Clock drift",
} as const satisfies Partial<Record<MoveView["kind"], string>>;

export type Tool = keyof typeof TOOLS;

/** Null for a move that is no fault. */
export const toolOf = ({ kind }: MoveView): Tool | null => (kind in TOOLS ? (kind as Tool) : null);

interface Props {
  readonly moves: readonly MoveView[];
  readonly tool: Tool | null;
  readonly pick: (tool: Tool | null) => void;
}

export const Toolbar = ({ moves, tool, pick }: Props) => {
  const enabled = new Set(moves.map(toolOf));
  const tools = (Object.keys(TOOLS) as Tool[]).filter((one) => enabled.has(one));
  return (
    tools.length > 0 && (
      <div class="toolbar" role="group" aria-label="faults">
        <h2>Faults</h2>
        {tools.map((one) => (
          <button
            key={one}
            type="button"
            aria-pressed={one === tool}
            onClick={() => pick(one === tool ? null : one)}
          >
            {TOOLS[one]}
          </button>
        ))}
      </div>
    )
  );
};
