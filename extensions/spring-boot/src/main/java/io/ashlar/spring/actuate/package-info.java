/** The health indicator {@code ashlar}. */
@NullMarked
package io.ashlar.spring.actuate;

import org.jspecify.annotations.NullMarked;
