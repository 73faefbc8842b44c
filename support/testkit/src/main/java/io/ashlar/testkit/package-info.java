/** Tools for testing that software does not lose data. */
@NullMarked
package io.ashlar.testkit;

import org.jspecify.annotations.NullMarked;
