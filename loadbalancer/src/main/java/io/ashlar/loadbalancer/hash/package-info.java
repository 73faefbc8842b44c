/**
 * Consistent hashing: placements that determine the owner of a key. They know nothing about health,
 * networks or time.
 *
 * <p>All of them get {@link io.ashlar.loadbalancer.hash.KeyOwner}s with weights and return the
 * owner for the hash of a key, {@link io.ashlar.loadbalancer.hash.Murmur3#hash64}. They have
 * different strengths:
 *
 * <ul>
 *   <li>{@link io.ashlar.loadbalancer.hash.HashRing}: only the keys of a leaving member move. Each
 *       key has an order of owners, which gives replicas and substitutes. Shares differ by up to a
 *       fifth. D. Karger and others, <i>Consistent hashing and random trees</i>, STOC 1997.
 *   <li>{@link io.ashlar.loadbalancer.hash.MaglevTable}: shares differ by one slot, and lookups are
 *       the fastest. Half a percent of the other keys move. D. Eisenbud and others, <i>Maglev: a
 *       fast and reliable software network load balancer</i>, NSDI 2016, section 3.4.
 *   <li>{@link io.ashlar.loadbalancer.hash.Rendezvous}: shares correspond exactly to the weights,
 *       no other keys move, and there is no table. Each lookup examines all members. D. Thaler and
 *       C. Ravishankar, <i>Using name-based mappings to increase hit rates</i>, IEEE/ACM
 *       Transactions on Networking 6 (1998); weights after C. Schindelhauer and G. Schomaker,
 *       <i>Weighted distributed hash tables</i>, SPAA 2005.
 * </ul>
 *
 * <p>The policy with bounded loads limits the load of the owner of a hot key. {@link
 * io.ashlar.loadbalancer.hash.RingSvg} draws a placement and its shares.
 */
@NullMarked
package io.ashlar.loadbalancer.hash;

import org.jspecify.annotations.NullMarked;
