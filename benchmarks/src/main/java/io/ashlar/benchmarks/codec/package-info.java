/** Benchmarks of the encodings of messages. */
@NullMarked
package io.ashlar.benchmarks.codec;

import org.jspecify.annotations.NullMarked;
