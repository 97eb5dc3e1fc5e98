/** Random Redis commands over a few keys, so that they often meet, and often with the wrong type. */
import * as fc from "fast-check";

type Words = fc.Arbitrary<string>;

const among = (text: string): Words => fc.constantFrom(...text.split("|"));

/** Scores are exact in binary, since versions of Redis print others differently. */
const SCORE = "0|1|2|-1.5|2.25|1e3|1704067200000|inf|-inf|x";

/** Times are absolute, so that no reply depends on the real clock. */
const PARTS: Readonly<Record<string, Words>> = {
  K: among("k1|k2|k3"),
  S: among("s1|s1|s1|s2|k1"),
  H: among("h1|h1|h1|h1|k2"),
  L: among("l1|l1|l1|l2|l2|k3"),
  T: among("t1|t1|t1|t2|k1"),
  Z: among("z1|z1|z1|z1|k2"),
  A: among("k1|k2|k3|s1|s2|h1|l1|l2|t1|z1"),
  V: among("a|b|c|1|-7|007||\xff\r\n|9223372036854775807"),
  M: among("a|b|c|d|B"),
  N: among("0|1|1|2|3|-1|-1|-2|-9|9|x"),
  F: among(SCORE),
  B: among(`${SCORE}|(1|(2|-inf|+inf|+inf`),
  E: among("left|RIGHT"),
  W: among("4000000000|4100000000"),
  X: among("4000000000|4100000000|1"),
  P: among("*|k?|[hl]1|[^k]*|\\k1|s[1-2]"),
};

/** A capital letter is one of `PARTS`, and `a|b` either word; what ends in `?` may be left out. */
const FORMS = `
  get S; set S V nx|xx? get? keepttl?; set S V nx|xx? exat W; set K V pxat 4000000000123; setnx S V
  getset S V; getdel S; getex S persist?; getex S exat X; mget S A; mset S V S V; msetnx S V K V
  mset S V S; append S V; strlen S; incr S; decr S; incrby S N; decrby S N; setex S 0|x V
  del A A?; unlink A; exists A A?; type A; rename A K; keys P; dbsize; persist A
  expireat A X nx|xx|gt|lt? xx|lt?; pexpireat A 4000000000123; expiretime A; pexpiretime A
  hset H M V; hset H M V M V?; hmset H M V; hsetnx H M V; hincrby H M N; hdel H M M?; hget H M
  hmget H M M; hgetall H; hexists H M; hkeys H; hvals H; hlen H
  sadd T M M?; sadd T M M M; srem T M M?; spop T 0|9|-1; smove T T M; smembers T; sismember T M
  smismember T M M; scard T
  lpush L M M?; rpush L M M M; lpop L N?; rpop L N?; lmove L L E E; rpoplpush L L; lrem L N M
  ltrim L N N; lrange L N N; lrange L 0 -1; lindex L N; llen L
  zadd Z F M F M; zadd Z nx|xx? gt|lt? ch? incr? F M; zadd Z ch? F M F M?; zincrby Z F M; zrem Z M M?
  zremrangebyrank Z N N; zremrangebyscore Z B B; zpopmin|zpopmax Z 0|1|2?; zrank|zrevrank Z M
  zrange Z N N rev? withscores?; zrevrange Z N N withscores?; zrange Z 0 -1 withscores
  zrange Z B B byscore rev? withscores?; zrangebyscore|zrevrangebyscore Z B B withscores? limit N N
  zscore Z M; zmscore Z M M; zcard Z; zcount Z B B
`;

const wordsOf = (form: string): fc.Arbitrary<string[]> => {
  const parts = form.split(" ").map((part) => {
    const name = part.replace(/\?$/, "");
    const words = PARTS[name] ?? among(name);
    return name === part ? words : fc.option(words, { freq: 2 });
  });
  return fc.tuple(...parts).map((words) => words.filter((word) => word !== null));
};

export const oneOf = (forms: string): fc.Arbitrary<string[]> =>
  fc.oneof(
    ...forms
      .trim()
      .split(/\s*[;\n]\s*/)
      .map(wordsOf),
  );

export const dataCommands = oneOf(FORMS);

export const transactionCommands = oneOf("multi; multi; exec; exec; discard; watch A A; unwatch");
