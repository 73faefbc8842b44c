/** Spring's cache abstraction on {@code ashlar-cache}, configured by {@code ashlar.cache}. */
@NullMarked
package io.ashlar.spring.cache;

import org.jspecify.annotations.NullMarked;
