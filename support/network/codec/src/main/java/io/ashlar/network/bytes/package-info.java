/** Reads and writes the numbers, strings and length-prefixed blocks of binary messages. */
@NullMarked
package io.ashlar.network.bytes;

import org.jspecify.annotations.NullMarked;
