/** Server processes and asynchronous calls for the benchmarks of networked libraries. */
@NullMarked
package io.ashlar.benchmarks.remote;

import org.jspecify.annotations.NullMarked;
