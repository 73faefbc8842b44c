package io.ashlar.resilience.keyed;

/**
 * A key whose bucket is not full.
 *
 * @param fingerprint identifies the key, see {@link KeyedLimiter#fingerprint(long)}
 * @param permits the permits that the key has consumed and that have not been refilled yet
 */
public record KeyUsage(long fingerprint, double permits) {}
