/**
 * Chooses an endpoint for each call.
 *
 * <p>A {@link io.ashlar.loadbalancer.LoadBalancer} gets its endpoints from an {@link
 * io.ashlar.loadbalancer.EndpointSource}. For each call it returns a {@link
 * io.ashlar.loadbalancer.Lease}, which the caller closes with the outcome. The state of an endpoint
 * is in its {@link io.ashlar.loadbalancer.Member}. A {@link
 * io.ashlar.loadbalancer.policy.BalancingPolicy} makes the choice.
 *
 * <p>The time and random numbers can be supplied, so the same classes also work in simulations.
 *
 * <h2>The internal classes by job</h2>
 *
 * <p>Begin with {@code Cluster}, which applies every change under one lock. Calls read its latest
 * {@code RoutingSnapshot} without that lock.
 *
 * <table>
 * <caption>Each job, its classes, and where they run</caption>
 * <tr><th>Job</th><th>Classes</th><th>Runs</th></tr>
 * <tr><td>Discover endpoints</td>
 *     <td>{@code PolledSource}, {@code EndpointFile}, {@code HostLookup}</td>
 *     <td>on the source's scheduler</td></tr>
 * <tr><td>Keep the members and their health</td>
 *     <td>{@code Cluster}, {@code Membership}, {@code HealthTracker}, {@code HealthEvaluator},
 *     {@code MemberListener}</td><td>under the lock</td></tr>
 * <tr><td>Decide which members serve, and with what weight</td>
 *     <td>{@code Tiers}, {@code WeightAdjuster}</td><td>under the lock</td></tr>
 * <tr><td>Route a call</td><td>{@code RoutingSnapshot}, {@code ClosedPicker}</td>
 *     <td>in the caller's thread</td></tr>
 * <tr><td>Learn from a call's outcome and latency</td>
 *     <td>{@code CallReport}, {@code CallOrigin}, {@code ClusterContext}, {@code PackedEwma}</td>
 *     <td>in the thread that ends the call</td></tr>
 * <tr><td>Find outliers, which fail more often than their peers</td>
 *     <td>{@code OutlierDetector}, {@code OutcomeHistory}, {@code PeerGroup},
 *     {@code PeerComparison}, {@code ErrorPenalty}</td>
 *     <td>in the thread that ends the call</td></tr>
 * <tr><td>Probe endpoints</td><td>{@code ActiveProber}</td>
 *     <td>on the balancer's scheduler</td></tr>
 * <tr><td>Keep a faulty log or listener from failing a call</td><td>{@code BestEffort}</td>
 *     <td>in any thread</td></tr>
 * </table>
 */
@NullMarked
package io.ashlar.loadbalancer;

import org.jspecify.annotations.NullMarked;
