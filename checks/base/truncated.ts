/** Limits text to its first `most` characters, and marks a cut with an ellipsis. */
export const truncated = (text: string, most: number): string =>
  text.length > most ? `${text.slice(0, most)}…` : text;
