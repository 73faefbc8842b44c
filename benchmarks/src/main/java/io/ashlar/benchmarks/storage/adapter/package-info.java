/** The interfaces through which benchmarks use a store, and their adapter for each library. */
@NullMarked
package io.ashlar.benchmarks.storage.adapter;

import org.jspecify.annotations.NullMarked;
