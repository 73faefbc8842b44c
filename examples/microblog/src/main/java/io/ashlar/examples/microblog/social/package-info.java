/** Accounts, posts, likes and the follower graph, which are stored in PostgreSQL. */
@NullMarked
package io.ashlar.examples.microblog.social;

import org.jspecify.annotations.NullMarked;
