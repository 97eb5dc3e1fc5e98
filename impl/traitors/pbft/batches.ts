/**
 * The batches that a PBFT replica has accepted after its stable checkpoint, in any view. It must
 * keep them all: a certificate with its prepare may appear in a later view, and has only the
 * digest.
 */
import type { AtSlot, Batch } from "./messages.ts";
import { digestOfBatch, NULL_DIGEST } from "./signing.ts";

export class Batches {
  readonly #slots = new Map<number, Map<string, Batch>>();

  get all(): readonly { readonly slot: number; readonly batch: Batch }[] {
    return [...this.#slots].flatMap(([slot, batches]) =>
      Array.from(batches.values(), (batch) => ({ slot, batch })),
    );
  }

  get({ slot, digest }: AtSlot): Batch | undefined {
    return digest === NULL_DIGEST ? [] : this.#slots.get(slot)?.get(digest);
  }

  add(slot: number, batch: Batch): void {
    const batches = this.#slots.get(slot) ?? new Map<string, Batch>();
    this.#slots.set(slot, batches.set(digestOfBatch(batch), batch));
  }

  discardUpTo(low: number): void {
    for (const slot of this.#slots.keys()) if (slot <= low) this.#slots.delete(slot);
  }
}
