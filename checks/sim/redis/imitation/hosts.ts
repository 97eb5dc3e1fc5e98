/** Records which hosts imitate Redis, since `w.races` must say that it does not compare them. */
import type { Run } from "../../kernel/interfaces.ts";

const createNames = () => new Set<string>();

export const imitatedRedisHostsOf = (run: Run): Set<string> => run.extension(createNames);
