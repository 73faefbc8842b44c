/** Stores state machine snapshots as folders of files, and transfers them between members. */
@NullMarked
package io.ashlar.raft.snapshot;

import org.jspecify.annotations.NullMarked;
