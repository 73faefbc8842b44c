/**
 * Raft as a pure function of its inputs: no clock, no thread, no I/O.
 *
 * <p>Several members keep copies of one log. Each applies the entries in order to a state machine,
 * so all state machines pass through the same states. This package decides what the log contains.
 * {@link io.ashlar.raft.core.RaftCore} is one member. An engine delivers ticks and messages to it,
 * and carries out its {@link io.ashlar.raft.core.Output}.
 *
 * <p>This page explains the algorithm and names the class that enforces each rule. Sections are
 * those of Ongaro and Ousterhout, <i>In Search of an Understandable Consensus Algorithm</i>
 * (extended version, 2014), or of Ongaro's thesis, <i>Consensus: Bridging Theory and Practice</i>
 * (2014).
 *
 * <h2>One leader in each term</h2>
 *
 * <p>Time consists of terms with the numbers 1, 2, 3 and so on (section 5.1). A term begins with an
 * election and has one leader or none. Every message carries the term of its sender. A member that
 * sees a newer term adopts it and becomes a follower. A message of an older term has no effect,
 * except that its sender learns the newer one.
 *
 * <p>A follower that hears no leader for a while stands for election (section 5.2). It needs the
 * votes of a majority. Each member votes once in a term, and any two majorities have a member in
 * common. So two members cannot both win a term. Members wait for different, random times, so that
 * usually one of them wins before the others begin.
 *
 * <h2>One order of entries</h2>
 *
 * <p>An entry is a command with its index, which is its place in the log, and the term of the
 * leader that created it. Only the leader adds entries, and it never changes those that it has
 * (section 5.3). It sends them together with the index and term of the preceding entry. A follower
 * without that entry rejects them. The leader then goes back until it finds an entry that both
 * have, and replaces what follows it.
 *
 * <p>A leader creates only one entry for an index, and each follower has checked the preceding
 * entry. So if two logs have an entry of the same index and term, they have the same entries up to
 * it.
 *
 * <h2>When an entry is safe</h2>
 *
 * <p>An entry is <i>committed</i> when a majority has it on disk. It cannot be lost from then on. A
 * command takes these steps:
 *
 * <ol>
 *   <li>The leader adds it to its log. It sends it to the followers while it writes it to its disk.
 *   <li>Each follower writes it to its disk and acknowledges it.
 *   <li>Once a majority of the disks has it, the leader applies it and responds to the client.
 *   <li>The followers learn that with the next message of the leader, and apply it, too.
 * </ol>
 *
 * <p>Why can it not be lost? Members vote only for candidates whose log is at least as new as their
 * own (section 5.4.1): the last entry has a newer term, or the same term and at least the same
 * index. A majority has the committed entry, a majority must vote, and the member that is in both
 * rejects every candidate without the entry. So each later leader has it.
 *
 * <p>This argument needs one more rule (section 5.4.2). An entry of an <i>older</i> term may be on
 * a majority of disks, and a candidate without it can still win, if the last entry of its log has a
 * newer term. So a leader counts replicas only for entries of its own term; the entries before them
 * are committed with them. It begins its term with an empty entry, in order not to wait for a
 * client.
 *
 * <p>Figure 8 of the paper is an example with five members. Member 1 leads term 2. Its entry 2
 * reaches member 2, then member 1 crashes. Member 5 leads term 3, writes another entry 2 to its own
 * disk, and crashes. Member 1 leads again, in term 4, and copies its old entry to member 3. Now a
 * majority has it. But if member 1 crashes once more, members 2, 3 and 4 can elect member 5, whose
 * last entry has the newer term, and it replaces the entry everywhere.
 *
 * <h2>Persist before responding</h2>
 *
 * <p>Safety depends on promises such as "I voted for you" and "I have entry 7". A member that
 * forgets a promise in a power loss can elect a second leader or lose an entry. So messages come in
 * two classes: those that may be sent immediately, and those that wait for the disk (section 5.1).
 * The core continues while the disk works.
 *
 * <h2>Snapshots</h2>
 *
 * <p>A log that only grows would fill the disk. So each member saves its state as a snapshot from
 * time to time, and discards the entries that the snapshot covers (section 7). If a follower needs
 * entries that the leader has discarded, it gets the leader's snapshot in their place.
 *
 * <h2>A log that is larger than the heap</h2>
 *
 * <p>The log between two snapshots, and the log that is kept for a slow follower, can be far larger
 * than the heap. Durable entries may therefore be <i>evicted</i>, which leaves only their terms and
 * memberships in memory. When a follower or the state machine needs them, the core requests a
 * {@link io.ashlar.raft.core.LogRead}, as it requests a write, and continues meanwhile.
 *
 * <h2>Reads</h2>
 *
 * <p>A leader can be replaced without knowing it, and would then return old values. So it serves a
 * read in three steps (thesis, section 6.4). It notes its commit index. It asks a majority whether
 * it still leads. It waits until its state machine has applied the log up to the noted index. A
 * follower asks the leader for the index and takes the last step itself. A new leader serves no
 * reads before it has committed its first entry: until then, it does not know what earlier leaders
 * have committed.
 *
 * <h2>Membership changes</h2>
 *
 * <p>The {@link io.ashlar.raft.protocol.Membership} is an entry of the log, so members learn of a
 * change at different times. A direct switch from voters A, B, C to C, D, E would allow two
 * leaders: one elected by A and B, one by D and E. A change therefore passes through a <i>joint</i>
 * membership, in which each election and each commit needs a majority of the old voters and a
 * majority of the new ones (section 6). Once that is committed, the leader appends the new half
 * alone. One change is in progress at a time. A new member begins as a <i>learner</i>, which
 * receives the log without counting in any quorum, so commits do not wait while it catches up
 * (thesis, section 4.2.1).
 *
 * <p>An id stands for one disk. A member that has lost its disk has forgotten its votes, so it
 * returns under a new id, and replaces its old id by an ordinary membership change.
 *
 * <h2>Beyond the paper</h2>
 *
 * <p>The basic algorithm is safe in every network, but some networks keep it from making progress.
 * A member that hears no leader, while the others do, would raise the term again and again. So a
 * member first asks whether it would win, in a pre-vote (thesis, section 9.6), and members that
 * still hear from a leader reject it (section 4.2.3). A leader that no majority acknowledges steps
 * down (section 6.2), and so does one whose disk hangs.
 *
 * <p>When a leader's process dies, its connections break, and all followers notice it at the same
 * time. They need not wait for their timeouts, but must avoid a split vote. They therefore campaign
 * at staggered times, and if two members request pre-votes from each other, one of them yields.
 *
 * <h2>Where each rule is enforced</h2>
 *
 * <table>
 * <caption>Each rule, the class that enforces it, and where it comes from</caption>
 * <tr><th>Rule</th><th>Class</th><th>Section</th></tr>
 * <tr><td>A newer term makes a follower of every member</td><td>{@code MemberState.becomeFollower}</td>
 *     <td>5.1</td></tr>
 * <tr><td>Responses of older terms are ignored</td><td>{@code RaftCore.step}</td>
 *     <td>5.1</td></tr>
 * <tr><td>One vote in a term, remembered by the disk</td><td>{@code Elections}</td><td>5.2</td></tr>
 * <tr><td>Timeouts are random; only three events restart them</td><td>{@code ElectionTimer}</td>
 *     <td>5.2, Figure 2</td></tr>
 * <tr><td>A member asks whether it would win before it raises the term</td>
 *     <td>{@code Elections.tick}</td><td>thesis, 9.6</td></tr>
 * <tr><td>No vote while a leader is heard</td><td>{@code MemberState.hearsLeader}</td>
 *     <td>thesis, 4.2.3</td></tr>
 * <tr><td>One of two members that ask each other gives way</td>
 *     <td>{@code Elections.giveWay}</td><td>not in the paper</td></tr>
 * <tr><td>No vote for an older log</td><td>{@code Elections.isUpToDate}</td><td>5.4.1</td></tr>
 * <tr><td>Entries follow an entry that both have</td><td>{@code FollowerReplication}</td>
 *     <td>5.3</td></tr>
 * <tr><td>Logs that differ are compared by terms, not by entries</td><td>{@code TermRuns}</td>
 *     <td>5.3, end</td></tr>
 * <tr><td>A leader only appends to its log, and begins with an empty entry</td>
 *     <td>{@code LeaderReplication.begin}</td><td>5.3, 8</td></tr>
 * <tr><td>A leader without a majority or a working disk steps down</td>
 *     <td>{@code LeaderReplication.tick}</td><td>thesis, 6.2</td></tr>
 * <tr><td>Only entries of the leader's term are committed by counting</td>
 *     <td>{@code LeaderReplication.advanceCommit}</td><td>5.4.2</td></tr>
 * <tr><td>Nothing is promised before it is durable</td>
 *     <td>{@code MemberState}, {@code DiskProgress}</td>
 *     <td>5.1; thesis, 10.2.1</td></tr>
 * <tr><td>A leader sends without waiting for responses</td><td>{@code PeerProgress}</td>
 *     <td>thesis, 10.2.2</td></tr>
 * <tr><td>A snapshot replaces old entries</td><td>{@code FollowerReplication.onSnapshot}</td>
 *     <td>7</td></tr>
 * <tr><td>An entry from the disk counts only if it is still the log's entry</td>
 *     <td>{@code LogCursor}</td><td>5.3</td></tr>
 * <tr><td>Reads ask a majority and write nothing</td><td>{@code Reads}</td><td>thesis, 6.4</td></tr>
 * <tr><td>A joint membership needs both majorities</td><td>{@code Quorum}</td><td>6</td></tr>
 * <tr><td>The newest membership in the log is in effect</td><td>{@code Memberships}</td>
 *     <td>6</td></tr>
 * <tr><td>A leader hands over to an up-to-date voter</td><td>{@code LeadershipTransfer}</td>
 *     <td>thesis, 3.10</td></tr>
 * <tr><td>A retried command is applied once</td><td>{@code engine.Sessions}</td>
 *     <td>8; thesis, 6.3</td></tr>
 * </table>
 *
 * <p>{@code raft/docs/design.md} shows what happens when one of these rules is broken.
 */
@NullMarked
package io.ashlar.raft.core;

import org.jspecify.annotations.NullMarked;
