/** The major version of the oldest Node that Strategos supports, as in `engines` of `package.json`. */
export const OLDEST_NODE = 26;
