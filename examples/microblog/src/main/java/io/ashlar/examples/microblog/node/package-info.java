/** The two kinds of process, which are configured by environment variables. */
@NullMarked
package io.ashlar.examples.microblog.node;

import org.jspecify.annotations.NullMarked;
