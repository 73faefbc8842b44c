/** The suite {@code microblog}. */
@NullMarked
package io.ashlar.benchmarks.suites.microblog;

import org.jspecify.annotations.NullMarked;
