/** The HTTP proxy compared with nginx, under load from wrk. */
@NullMarked
package io.ashlar.benchmarks.proxy;

import org.jspecify.annotations.NullMarked;
