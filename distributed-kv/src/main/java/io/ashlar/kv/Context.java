package io.ashlar.kv;

/**
 * The versions that the reader of a key has seen. A write with this context replaces exactly these.
 * Opaque, immutable, and valid for one key only.
 */
public interface Context {}
