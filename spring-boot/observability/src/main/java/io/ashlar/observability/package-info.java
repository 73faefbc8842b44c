/** Connects an application to log stores and trace servers. */
@NullMarked
package io.ashlar.observability;

import org.jspecify.annotations.NullMarked;
