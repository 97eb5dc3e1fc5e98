/** Why the simulator refuses a host's call: a complete message, or a feature that it lacks. */
export type RefusalReason = string | { readonly unsupported: string };

/**
 * Marks the message for a feature that the simulator lacks. The report then adds how to replace the
 * module that needs the feature.
 */
export const unsupportedFeature = (message: string): RefusalReason => ({ unsupported: message });
