/** What the benchmarks of networked libraries share: server processes and asynchronous calls. */
@NullMarked
package io.ashlar.benchmarks.remote;

import org.jspecify.annotations.NullMarked;
