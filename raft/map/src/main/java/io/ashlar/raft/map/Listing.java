package io.ashlar.raft.map;

import java.util.List;

/**
 * The entries with a prefix.
 *
 * @param revision the map's revision; a watch that starts after it misses no change
 * @param entries sorted by key
 */
public record Listing(long revision, List<KeyValue> entries) {}
