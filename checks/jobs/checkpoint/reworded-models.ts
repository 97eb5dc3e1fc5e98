/**
 * Recognises catalogue models whose code was reworded, so that their checkpoints resume at once.
 * Each entry relates exact texts: after any further edit, the model has a digest that is not listed.
 */

/** Returns a digest of sources (`lastingDigestOf`), and those of the model's earlier wordings. */
export const wordingsOf = (digest: string): readonly string[] => [
  digest,
  ...(EARLIER_WORDINGS[digest] ?? []),
];

/**
 * Saved states are trusted on the word of this table. List two wordings only if their schemas and
 * scenarios are equal, and all their functions, those of bugs included, have the same results.
 * Without an entry, resuming only takes longer: the search is repeated and compared.
 */
const EARLIER_WORDINGS: Readonly<Record<string, readonly string[]>> = {
  // raft
  a42dc517a78c26e411b0e153bb50ca2f4ec30ba37972652a5a009ceb110f1b1b: [
    "137f3870ddb57e055f493375a3f882c4f24057b398c3caacbb964623ad6d6f82",
  ],
  // raft-traitor
  ea2ec97765ebe12674c290a432367425bddaeea5cbbcb4f66b72ba1ea765a3f2: [
    "f3b06c97287e4718449a3c193bfef62dc3f52ed9f73b104da4ed13b23f0c4831",
  ],
  // raft-refinement
  bf176b427127c863171f08741c59c13006df065feced54105461ca4cc8b01275: [
    "955fd679397c617c1fd91822fa38905145744dfc7faaadda92b909fb9855266c",
  ],
};
