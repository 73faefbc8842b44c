/**
 * The hash table of a cache and its entries. Internal to this module.
 *
 * <p>Start with {@link io.ashlar.cache.table.HashTable}, which explains its lock-free reads.
 */
@NullMarked
package io.ashlar.cache.table;

import org.jspecify.annotations.NullMarked;
