package io.ashlar.raft.map;

/**
 * A change of a key.
 *
 * @param entry the key after the change. After a deletion it has the deletion's revision and an
 *     empty value
 * @param isDeletion whether the key was deleted, or has ended with its lease
 */
public record WatchEvent(KeyValue entry, boolean isDeletion) {}
