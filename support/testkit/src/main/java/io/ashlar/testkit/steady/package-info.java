/** Checks that heap, disk space, threads and files stay bounded while work continues. */
@NullMarked
package io.ashlar.testkit.steady;

import org.jspecify.annotations.NullMarked;
