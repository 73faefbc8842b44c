package io.ashlar.coordination.engine;

/** An entry of the backend with the revision of its last change, which is above 0. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Versioned(String key, byte[] value, long revision) {}
