/** Validates PBFT messages: checks their signatures and their quorum certificates. */
import { type Group, isQuorum } from "./group.ts";
import {
  type Batch,
  type Certificate,
  type Checkpoint,
  type Content,
  lengthOf,
  type Request,
  type Signature,
  type ViewChange,
} from "./messages.ts";
import {
  viewChangeStatement,
  type Keys,
  prepareStatement,
  checkpointStatement,
  requestStatement,
  type Statement,
} from "./signing.ts";

export class Verification {
  readonly #group: Group;
  readonly #keys: Keys;

  constructor(group: Group, keys: Keys) {
    this.#group = group;
    this.#keys = keys;
  }

  /** Whether a replica signed the statement. Clients also have keys, but cannot vote. */
  isSigned(statement: Statement, { by, signature }: Signature): boolean {
    return by < this.#group.replicas && this.#keys.isGenuine(by, statement, signature);
  }

  isPrepare(vote: Content & { readonly kind: "prepare" }): boolean {
    const { view, slot, digest } = vote;
    return this.isSigned(prepareStatement(view, slot, digest), vote);
  }

  /** Whether a client signed the request. Replicas also have keys, but cannot issue requests. */
  #isRequest(request: Request): boolean {
    const { client, signature } = request;
    const isClient = client >= this.#group.replicas;
    return isClient && this.#keys.isGenuine(client, requestStatement(request), signature);
  }

  /**
   * Whether a batch is valid: non-empty, within the size limit, and with at most one request per
   * client, each signed by its client.
   */
  isAllowed(batch: Batch): boolean {
    const clients = new Set(batch.map(({ client }) => client));
    return (
      batch.length > 0 &&
      clients.size === batch.length &&
      lengthOf(batch) <= this.#group.batchLengthMax &&
      batch.every((request) => this.#isRequest(request))
    );
  }

  isStable(checkpoint: Checkpoint): boolean {
    return this.#isProved(checkpointStatement(checkpoint), checkpoint.signatures);
  }

  isViewChange(change: ViewChange): boolean {
    const { stable, prepared: certificates } = change;
    return (
      this.#isPlausible(change) &&
      this.isSigned(viewChangeStatement(change), change) &&
      (stable === null || this.isStable(stable)) &&
      certificates.every((certificate) => this.#isPrepared(certificate))
    );
  }

  /**
   * Whether a PBFT view-change is well-formed: its certificates are from earlier views, between the
   * water marks, and at most one per sequence number.
   */
  #isPlausible({ view, stable, prepared: certificates }: ViewChange): boolean {
    const low = stable?.slot ?? 0;
    const slots = new Set(certificates.map(({ slot }) => slot));
    return (
      slots.size === certificates.length &&
      certificates.every(
        (certificate) =>
          certificate.view < view &&
          certificate.slot > low &&
          certificate.slot <= low + this.#group.window,
      )
    );
  }

  /** Whether a new-view message has valid view-change messages for its view from a quorum. */
  isNewView(view: number, changes: readonly ViewChange[]): boolean {
    return (
      this.#hasQuorum(changes) &&
      changes.every((change) => change.view === view && this.isViewChange(change))
    );
  }

  #isPrepared({ view, slot, digest, signatures }: Certificate): boolean {
    return this.#isProved(prepareStatement(view, slot, digest), signatures);
  }

  #isProved(statement: Statement, signatures: readonly Signature[]): boolean {
    return (
      this.#hasQuorum(signatures) &&
      signatures.every((signature) => this.isSigned(statement, signature))
    );
  }

  /** Whether the signers are distinct and form a quorum. Checked before the costly signatures. */
  #hasQuorum(signatures: readonly Signature[]): boolean {
    const signers = new Set(signatures.map(({ by }) => by));
    return signers.size === signatures.length && isQuorum(signers.size, this.#group);
  }
}
