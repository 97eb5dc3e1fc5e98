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
  // oral-messages
  "8e11b3d9ea985074905f1c400416222480063c2fb0a84a4a20c507ecabb17d8b": [
    "623df7defa252c9ba37a602d2ce92fb13b286aed8af7371363ac8f8a53a02d00",
  ],
  // paxos
  "21291e783e262b14d3d1ffd36215ea9320cf7e06080e7a2a5c93ab7609136f21": [
    "0166e6da4949050a1bd39622e79fe448fb4384d23f5c5e10970225a5241383eb",
  ],
  // paxos-traitor
  "87e947bca1371a0f54882179d7a35ddced037f7efbbcbbdfa3d53a63e7590a8b": [
    "b59b9e197e2d5837963c0832136bbc545732eb536e5fe95d783e4c43cdcd6c99",
  ],
  // raft
  a42dc517a78c26e411b0e153bb50ca2f4ec30ba37972652a5a009ceb110f1b1b: [
    "137f3870ddb57e055f493375a3f882c4f24057b398c3caacbb964623ad6d6f82",
  ],
  // raft-traitor
  ea2ec97765ebe12674c290a432367425bddaeea5cbbcb4f66b72ba1ea765a3f2: [
    "f3b06c97287e4718449a3c193bfef62dc3f52ed9f73b104da4ed13b23f0c4831",
  ],
  // paxos-refinement
  "8b2615fbe0011b75aaec2d5abf238f94bae27973d04b70f7c3606c1ff1583be8": [
    "5dca5f2a13950fdfbb7da1aa3d661498142b505aae12cb1ebe22ef844efeab3a",
  ],
  // raft-refinement
  bf176b427127c863171f08741c59c13006df065feced54105461ca4cc8b01275: [
    "955fd679397c617c1fd91822fa38905145744dfc7faaadda92b909fb9855266c",
  ],
};
