/** The size of the input that an argument names; infinite if only reading it would tell. */
const bytesOf = (word: string): number => {
  if (word === "-" || word.endsWith(".gz")) return Infinity;
  try {
    const stats = statSync(word);
    return stats.isFile() ? stats.size : Infinity;
  } catch {
    // An option, its value, or a mistake that the command will report.
    return 0;
  }
};
