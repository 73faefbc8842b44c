/** Runs the whole system on one machine, injects faults, and checks that no post is lost. */
@NullMarked
package io.ashlar.examples.microblog.lab;

import org.jspecify.annotations.NullMarked;
