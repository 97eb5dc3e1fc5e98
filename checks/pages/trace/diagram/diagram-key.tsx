/** The key below the sequence diagram. It explains only the colours and marks that occur. */
import type { Diagram } from "./geometry.ts";
import type { StateNote } from "./notes.ts";
import "./diagram-key.css";

interface Props {
  readonly diagram: Diagram;
  /** The nodes that are involved in the violation. */
  readonly involved: readonly string[];
}

export const DiagramKey = ({ diagram: { rows, lanes, blocks }, involved }: Props) => {
  const hasNote = (kind: StateNote["kind"]): boolean =>
    [...rows, ...blocks.flatMap(({ summary }) => summary ?? [])].some(({ notes }) =>
      notes.some((note) => note.kind === kind),
    );
  const hasRedName = lanes.some(({ node, isTraitor }) => !isTraitor && involved.includes(node));
  return (
    <p class="diagram-key">
      {hasNote("plain") && <span class="key-note">changed field</span>}
      {hasNote("observed") && (
        <span class="key-note key-observed">changed, and the property reads it</span>
      )}
      {hasNote("faulty") && <span class="key-note key-faulty">changed by a fault or restart</span>}
      {hasNote("witness") && <span class="key-note key-witness">a witness becomes true</span>}
      {rows.some(({ votes }) => votes > 0) && (
        <span>
          <b>n</b> acts on n collected votes
        </span>
      )}
      {lanes.some(({ isTraitor }) => isTraitor) && (
        <span class="key-traitor">→ from a traitor</span>
      )}
      {hasRedName && <span class="key-involved">node in the violation</span>}
    </p>
  );
};
