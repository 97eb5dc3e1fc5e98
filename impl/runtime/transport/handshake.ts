/**
 * Mutual authentication. Each side sends a hello with a fresh nonce, and then its signature of both
 * hellos. What follows is neither encrypted nor signed, so this does not stop someone who can alter
 * packets between the two.
 */
import { randomBytes, sign, verify } from "node:crypto";
import type { ClusterConfig } from "../config.ts";
import { quoted } from "../node-error.ts";

/** The version of the handshake and of the frames after it. */
const VERSION = 1;

export interface Credentials {
  readonly config: ClusterConfig;
  readonly self: number;
  readonly privateKey: string;
}

interface Party {
  readonly node: number;
  readonly nonce: string;
}

export class Handshake {
  readonly #credentials: Credentials;
  readonly #dialed: number | null;
  readonly #own: Party;
  #peer: Party | null = null;

  /** @param dialed the node that should answer; null if the other side has dialed */
  constructor(credentials: Credentials, dialed: number | null) {
    this.#credentials = credentials;
    this.#dialed = dialed;
    this.#own = { node: credentials.self, nonce: randomBytes(16).toString("hex") };
  }

  hello(): object {
    const { cluster, protocol, founders } = this.#credentials.config;
    return { strategos: VERSION, cluster, protocol, founders, ...this.#own };
  }

  /**
   * Takes the other side's next frame. Returns the reply to its hello, and after its signature the
   * number that it has proved.
   * @throws Error with the reason for refusing it
   */
  take(json: unknown): object | number {
    const fields = Object(json) as Record<string, unknown>;
    const { config, privateKey } = this.#credentials;
    if (this.#peer === null) {
      this.#peer = this.#partyOf(fields);
      const signature = sign(null, this.#statement(this.#own, this.#peer), privateKey);
      return { signature: signature.toString("base64") };
    }
    const { node } = this.#peer;
    const text = fields["signature"];
    const signature = Buffer.from(typeof text === "string" ? text : "", "base64");
    const statement = this.#statement(this.#peer, this.#own);
    if (verify(null, statement, config.nodes[node]!.publicKey, signature)) return node;
    throw new Error(`it does not have the key of node ${node}`);
  }

  #partyOf(fields: Record<string, unknown>): Party {
    const { config, self } = this.#credentials;
    const { strategos, node, nonce } = fields;
    if (strategos === undefined) throw new Error("it is not a Strategos node");
    if (strategos !== VERSION)
      throw new Error(`it has wire format ${quoted(strategos)}, not ${VERSION}`);
    for (const name of ["cluster", "protocol", "founders"] as const)
      if (JSON.stringify(fields[name]) !== JSON.stringify(config[name]))
        throw new Error(`it has ${name} ${quoted(fields[name])}, not ${quoted(config[name])}`);
    if (typeof node !== "number" || config.nodes[node] === undefined)
      throw new Error(`it is node ${quoted(node)}, which the configuration does not list`);
    if (this.#dialed !== null && node !== this.#dialed)
      throw new Error(`it is node ${node}, not ${this.#dialed}`);
    if (this.#dialed === null && node <= self)
      throw new Error(`it is node ${node}, but only higher numbers dial node ${self}`);
    if (typeof nonce !== "string") throw new Error("its hello has no nonce");
    return { node, nonce };
  }

  /** The prefix keeps it apart from whatever a protocol signs with the same key. */
  #statement(signer: Party, verifier: Party): Uint8Array {
    const { cluster, protocol } = this.#credentials.config;
    const fields = JSON.stringify([VERSION, cluster, protocol, signer, verifier]);
    return Buffer.from(`strategos handshake ${fields}`);
  }
}
