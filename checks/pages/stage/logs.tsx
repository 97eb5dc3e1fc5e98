/**
 * The logs of all nodes as rows of boxes, aligned by index, as in the figures of the Raft paper.
 */
import type { Size } from "./boxes.ts";
import { hueOf } from "./card.tsx";
import type { Cast, Moment } from "./moment.ts";
import { termHue, type Names } from "./names.ts";

interface Props {
  readonly logs: NonNullable<Cast["logs"]>;
  readonly moment: Moment;
  readonly room: Size;
  readonly names: Names;
}

/** The sizes of the parts of the log table, in pixels. */
const MIN_ENTRY_SIZE = 28;
const NAME_WIDTH = 76;
const HEADER_AND_LEGEND_HEIGHT = 52;

export const minLogsHeight = ({ nodes }: Props["logs"]): number =>
  HEADER_AND_LEGEND_HEIGHT + MIN_ENTRY_SIZE * nodes.length;

export const Logs = ({ logs: { label, nodes, length }, moment, room, names }: Props) => {
  const rows = nodes.map((id) => {
    const node = moment.nodes.get(id)!;
    const mark = node.marks.find((candidate) => candidate.label === label);
    return { id, node, ...(mark?.kind === "log" ? mark : { items: [], committed: null }) };
  });
  const columns = Math.max(
    3,
    Math.min(length, Math.floor((room.width - NAME_WIDTH) / (MIN_ENTRY_SIZE + 6))),
  );
  const height = Math.max(
    MIN_ENTRY_SIZE,
    Math.min(76, (room.height - HEADER_AND_LEGEND_HEIGHT) / rows.length),
  );
  const width = Math.min(Math.max(height, 52), (room.width - NAME_WIDTH) / columns);

  // If the longest log does not fit, skip the same number of oldest entries in all logs.
  const skipped = Math.max(0, ...rows.map(({ items }) => items.length - columns));
  const indexes = Array.from({ length: columns }, (_, index) => skipped + index);

  return (
    <table
      class="logs"
      style={{ "--across": `${Math.floor(width)}px`, "--down": `${Math.floor(height)}px` }}
    >
      {rows.every(({ committed }) => committed === null) ? null : (
        <caption>
          <i class="entry is-committed" /> known committed <i class="entry is-open" /> not known
        </caption>
      )}
      <thead>
        <tr>
          <th scope="col">{skipped > 0 ? `${label} …` : label}</th>
          {indexes.map((index) => (
            <th scope="col">{index + 1}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ id, node, items, committed }) => (
          <tr key={id} class={node.changed.has(label) ? "is-changed" : undefined}>
            <th scope="row" title={`${id}: ${items.length} entries`}>
              <span class={`chip ${hueOf(node, names)}`}>{names.short(id)}</span>
            </th>
            {indexes.map((index) => {
              const item = items[index];
              if (item === undefined) return <td />;
              const state =
                committed === null ? "" : index < committed ? "is-committed" : "is-open";
              return (
                <td>
                  <span
                    class={`entry ${state} ${termHue(item) || names.hue(item)} ${item.length > 2 ? "is-long" : ""}`}
                    title={state === "is-committed" ? `${item}, committed` : item}
                  >
                    {names.short(item)}
                  </span>
                </td>
              );
            })}
          </tr>
        ))}
      </tbody>
    </table>
  );
};
