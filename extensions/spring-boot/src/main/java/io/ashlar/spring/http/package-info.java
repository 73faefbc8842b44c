/** Guards and load balancing for {@code RestClient}, configured by {@code ashlar.http}. */
@NullMarked
package io.ashlar.spring.http;

import org.jspecify.annotations.NullMarked;
