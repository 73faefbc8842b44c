/** Starts the nodes of an example as child processes, and kills or suspends them on command. */
@NullMarked
package io.ashlar.examples.launcher;

import org.jspecify.annotations.NullMarked;
