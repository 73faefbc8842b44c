/**
 * The supplied parts of the Raft lab: the messages, the log, and the {@link Host} that a member
 * runs on. Figures and sections refer to Ongaro and Ousterhout, <a
 * href="https://raft.github.io/raft.pdf">In Search of an Understandable Consensus Algorithm</a>
 * (extended version, 2014).
 */
package io.ashlar.examples.course.homework.raft;
