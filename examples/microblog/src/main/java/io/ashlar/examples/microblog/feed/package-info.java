/** Delivers posts to followers, by push or by pull, and reads feeds. */
@NullMarked
package io.ashlar.examples.microblog.feed;

import org.jspecify.annotations.NullMarked;
