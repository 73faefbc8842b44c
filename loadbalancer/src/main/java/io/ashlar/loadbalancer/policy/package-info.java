/**
 * The built-in balancing policies, and the interfaces for custom ones.
 *
 * <p>{@link io.ashlar.loadbalancer.policy.Policies} lists them. For a custom policy, implement a
 * {@link io.ashlar.loadbalancer.policy.BalancingPolicy}, which makes a {@link
 * io.ashlar.loadbalancer.policy.Picker} from each snapshot. The policies are based on these
 * sources:
 *
 * <ul>
 *   <li>two choices: M. Mitzenmacher, <i>The power of two choices in randomized load balancing</i>,
 *       IEEE Transactions on Parallel and Distributed Systems 12 (2001). With latencies that jump
 *       up and come down slowly it is Finagle's Peak-EWMA.
 *   <li>{@code prequal}: B. Wydrowski and others, <i>Load is not what you should balance:
 *       Introducing Prequal</i>, NSDI 2024.
 *   <li>weighted round robin: as nginx does, and as the Linux Virtual Server does.
 *   <li>{@code least-connections} in fractions: P. Goyal, H. Vin and H. Cheng, <i>Start-time fair
 *       queueing</i>, SIGCOMM 1996.
 *   <li>by key: see {@link io.ashlar.loadbalancer.hash}.
 * </ul>
 */
@NullMarked
package io.ashlar.loadbalancer.policy;

import org.jspecify.annotations.NullMarked;
