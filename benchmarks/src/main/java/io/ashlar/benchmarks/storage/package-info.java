/** Benchmarks that apply to both stores, and the fixtures and tools of all store benchmarks. */
@NullMarked
package io.ashlar.benchmarks.storage;

import org.jspecify.annotations.NullMarked;
