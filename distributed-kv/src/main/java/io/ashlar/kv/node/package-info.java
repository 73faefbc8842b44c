/**
 * A running node: its event loop, its directory, its channel to the other nodes, and its buckets.
 * It drives the packages {@code coordinator}, {@code replica} and {@code protocol}, each of which
 * knows only those after it.
 */
@NullMarked
package io.ashlar.kv.node;

import org.jspecify.annotations.NullMarked;
