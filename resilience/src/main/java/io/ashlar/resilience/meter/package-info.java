/** The life cycle of meters. Exported only to other modules of Ashlar. */
@NullMarked
package io.ashlar.resilience.meter;

import org.jspecify.annotations.NullMarked;
