/** The table below a time axis, for the terminal and for pages. */
import type { PlacedCall, TimeAxis } from "./time-axis.ts";

const COLUMNS: Readonly<Record<string, (call: PlacedCall) => string | number | undefined>> = {
  index: ({ index }) => index,
  line: ({ line }) => line,
  client: ({ client }) => client,
  node: ({ node }) => node,
  call: ({ text, remark }) => (remark === undefined ? text : `${text} (${remark})`),
};

/** The first row is the heading. A column that no call fills is left out. */
export const tableOf = ({ calls }: TimeAxis): readonly (readonly string[])[] => {
  const columns = Object.entries(COLUMNS).filter(([, cellOf]) =>
    calls.some((call) => cellOf(call) !== undefined),
  );
  return [
    columns.map(([title]) => title),
    ...calls.map((call) => columns.map(([, cellOf]) => String(cellOf(call) ?? ""))),
  ];
};
