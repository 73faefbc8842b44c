package io.ashlar.raft.map;

import java.util.List;

/**
 * The outcome of a {@link Transaction}.
 *
 * @param succeeded whether all conditions held
 * @param revision the map's revision afterwards, which the changed keys have
 * @param entries the entries that the branch read, in operation order. An absent key has no entry
 */
public record TransactionResult(boolean succeeded, long revision, List<KeyValue> entries) {}
