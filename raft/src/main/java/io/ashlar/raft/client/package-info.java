/**
 * The client side of sessions, queries and administration, inside a member or outside the group.
 */
@NullMarked
package io.ashlar.raft.client;

import org.jspecify.annotations.NullMarked;
