/** A gallery entry: a well-known bug that a bundled model reproduces, with its original report. */

export interface FamousBug {
  readonly name: string;
  /** The year in which the bug was reported. */
  readonly year: number;
  /** The paper or product in which the bug was found. */
  readonly where: string;
  /** The bug and its consequence, in one sentence. */
  readonly sentence: string;
  readonly report: { readonly title: string; readonly url: string };
  readonly model: string;
  /**
   * The model's seeded bug that reproduces it, or two scenarios if the protocol itself is flawed.
   */
  readonly shown:
    | { readonly bug: string }
    | {
        /** The scenario that exhibits the flaw. */
        readonly fails: string;
        /** A similar scenario that does not exhibit the flaw. */
        readonly holds: string;
        /** The model that has the `holds` scenario, if it differs from `model`. */
        readonly of?: string;
        /** Explains why the flaw does not occur in the `holds` scenario. */
        readonly because: string;
      };
}

/** Builds the title and URL of a GitHub issue or pull request from its path. */
export const issue = (path: string, title: string): FamousBug["report"] => {
  const [, repository, , number] = path.split("/");
  return { title: `${repository} #${number}, ${title}`, url: `https://github.com/${path}` };
};

export const ticket = (key: string, title: string): FamousBug["report"] => ({
  title: `${key}, ${title}`,
  url: `https://issues.apache.org/jira/browse/${key}`,
});
