/** Experiments that do not depend on real time: they replay traces or run in virtual time. */
@NullMarked
package io.ashlar.examples.simulators;

import org.jspecify.annotations.NullMarked;
