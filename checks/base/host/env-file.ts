/** Reads `.env` files with dotenv. Node's `parseEnv` loses variables after some blank lines. */
import { parse } from "dotenv";
import { readLeniently } from "./encoding.ts";

/** @throws if the file cannot be read. */
export const readEnvFile = (file: string): Readonly<Record<string, string>> =>
  parse(readLeniently(file));
