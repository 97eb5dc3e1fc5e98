/** Puts a report on one line, so that a test does not depend on where its lines break. */
export const unwrapped = (text: string): string => text.replaceAll(/\s+/g, " ");
