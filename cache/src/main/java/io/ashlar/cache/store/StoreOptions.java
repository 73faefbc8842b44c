package io.ashlar.cache.store;

import io.ashlar.cache.Weigher;
import io.ashlar.cache.policy.PolicyFactory;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of an {@link EntryStore}.
 *
 * @param maximum the maximum weight if there is a weigher, otherwise the maximum number of entries
 * @param weigher null if every entry weighs 1
 * @param seed the seed of the hash function and of the default policy
 * @param policy null for the default policy
 * @param lifetimes null if entries neither expire nor become stale
 * @param scheduler null if only operations of the cache remove expired entries
 */
public record StoreOptions<K, V>(
    String name,
    long maximum,
    @Nullable Weigher<? super K, ? super V> weigher,
    boolean weakKeys,
    long seed,
    @Nullable PolicyFactory policy,
    @Nullable ExpirationPolicy<K, V> lifetimes,
    @Nullable ScheduledExecutorService scheduler,
    RemovalRecorder<K, V> removalRecorder) {}
