/**
 * Drives the algorithm of {@link io.ashlar.raft.core}: persists entries, sends messages, delivers
 * ticks and runs the state machine. Begin with {@link io.ashlar.raft.engine.RaftEngine}.
 *
 * <h2>Threads</h2>
 *
 * <p>The <i>event loop</i> owns the core and makes all decisions. It never waits: it hands slow
 * work to another thread, which reports back with a task. The <i>disk</i> thread appends to the
 * log, the <i>reads</i> thread reads old entries and pieces of snapshots, the <i>state</i> thread
 * runs the state machine, and the <i>snapshots</i> thread writes, verifies and deletes snapshots.
 * The application's callbacks run on the <i>listeners</i> and <i>callbacks</i> threads.
 *
 * <h2>Terms</h2>
 *
 * <ul>
 *   <li>An <i>iteration</i> is one run of the event loop in which the engine submits new calls to
 *       the core and carries out the core's output.
 *   <li>A <i>check</i> is one run of the engine's housekeeping, which takes place every 500
 *       milliseconds. Several classes count checks instead of reading a clock.
 *   <li>An <i>incarnation</i> is a member under one id. A member whose directory was lost or rolled
 *       back keeps its name, but continues as a new incarnation with a new id.
 *   <li>The <i>founders</i> are the configured members with which a new group is bootstrapped.
 *   <li>An entry is <i>handed out</i> once it has been passed to the state machine thread, which
 *       may not have applied it yet.
 *   <li>A new <i>epoch</i> begins when a group is restored from a backup or recovered from a
 *       surviving member. Its log indexes are higher than those of all earlier epochs.
 * </ul>
 *
 * <h2>The classes by job</h2>
 *
 * <table>
 * <caption>Each job, its classes, and the threads in which they work</caption>
 * <tr><th>Job</th><th>Classes</th><th>Threads</th></tr>
 * <tr><td>Open and close a member</td>
 *     <td>{@code NodeRuntime}, {@code NodeThreads}, {@code MemberDirectory}, {@code RaftSettings},
 *     {@code Tuning}</td><td>the caller's</td></tr>
 * <tr><td>Drive the core</td><td>{@code RaftEngine}, {@code TickTimer}, {@code ReplicatedClock},
 *     {@code StallDetector}</td>
 *     <td>event loop</td></tr>
 * <tr><td>Talk to other members</td>
 *     <td>{@code Network}, {@code AddressBook}, {@code RollbackDetector}</td><td>event loop</td></tr>
 * <tr><td>Bootstrap a group and change its members</td>
 *     <td>{@code GroupBootstrap}, {@code Reconfiguration}, {@code CatchUpRounds},
 *     {@code LearnerMonitor}</td><td>event loop</td></tr>
 * <tr><td>Accept commands and queries</td>
 *     <td>{@code ClientServer}, {@code Requests}, {@code Proposals}, {@code Proposal},
 *     {@code Queries}, {@code Forwarding}</td><td>event loop</td></tr>
 * <tr><td>Bound the load and the log</td>
 *     <td>{@code Admission} on a leader, {@code Backlog} on a follower, {@code LogLimits},
 *     {@code HeapBudget}, {@code LogRetention}</td><td>event loop</td></tr>
 * <tr><td>Write and read the log</td><td>{@code DiskWriter}, {@code DiskReader}</td>
 *     <td>disk, reads</td></tr>
 * <tr><td>Apply entries</td>
 *     <td>{@code Applier}, {@code ReplicatedState}, {@code Sessions}, {@code Polls},
 *     {@code NoState}</td><td>state</td></tr>
 * <tr><td>Take snapshots</td>
 *     <td>{@code Snapshots}, {@code SnapshotSchedule}, {@code SnapshotMaker},
 *     {@code SnapshotThreads}</td><td>event loop, state, snapshots</td></tr>
 * <tr><td>Transfer snapshots</td>
 *     <td>{@code SnapshotUploads}, {@code BackupPins}, {@code SnapshotDownload}</td>
 *     <td>event loop, reads, snapshots</td></tr>
 * <tr><td>Inform the application</td><td>{@code LeaderListeners}, {@code LeaderThread}</td>
 *     <td>listeners, and one for each leader task</td></tr>
 * <tr><td>Inform operators and simulations</td>
 *     <td>{@code RoleReporter}, {@code Description}, {@code SnapshotCounters},
 *     {@code EngineObserver}</td><td>event loop</td></tr>
 * <tr><td>Recover from the loss of a majority</td><td>{@code Restoration}</td>
 *     <td>the caller's, while the member is stopped</td></tr>
 * </table>
 */
@NullMarked
package io.ashlar.raft.engine;

import org.jspecify.annotations.NullMarked;
