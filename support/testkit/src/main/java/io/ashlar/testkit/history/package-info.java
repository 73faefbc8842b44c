/**
 * Records the operations of concurrent clients and checks whether they are linearizable.
 *
 * <p>A linearizable system behaves like a single object, however many clients and replicas it has.
 * To test this:
 *
 * <ol>
 *   <li>Run clients while injecting faults, and record their requests and responses with a {@link
 *       io.ashlar.testkit.history.HistoryRecorder}.
 *   <li>Describe the sequential behavior of the object with a {@link
 *       io.ashlar.testkit.history.Model}. There are built-in models of a {@linkplain
 *       io.ashlar.testkit.history.RegisterModel register} and a {@linkplain
 *       io.ashlar.testkit.history.KeyValueModel map} .
 *   <li>Let the {@link io.ashlar.testkit.history.LinearizabilityChecker} search for an order of the
 *       operations that explains the responses.
 * </ol>
 *
 * <p>If there is no such order, the {@linkplain io.ashlar.testkit.history.Verdict.Violation
 * verdict} identifies the operation that cannot be explained, and {@link
 * io.ashlar.testkit.history.ViolationPicture} draws the timeline.
 */
@NullMarked
package io.ashlar.testkit.history;

import org.jspecify.annotations.NullMarked;
