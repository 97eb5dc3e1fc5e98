/** Helpers for English sentences: joining lists, and capitalising. */

/** Joins items as an English list: `a`, `a and b`, `a, b and c`. */
export const listed = (items: readonly string[], joint = "and"): string =>
  items.length < 2
    ? items.join("")
    : `${items.slice(0, -1).join(", ")} ${joint} ${items.at(-1) ?? ""}`;

export const capitalised = (text: string): string =>
  text.replace(/^[a-z]/, (first) => first.toUpperCase());
