/** A {@code Coordinator}: registration, discovery, and configuration as a property source. */
@NullMarked
package io.ashlar.spring.coordination;

import org.jspecify.annotations.NullMarked;
