/**
 * Checks that every module of Ashlar runs on itself: its dependencies, the code in its
 * documentation, and leaks of Netty buffers. Not published.
 */
@NullMarked
package io.ashlar.conventions;

import org.jspecify.annotations.NullMarked;
