/** The scans that the two embedded stores share. */
@NullMarked
package io.ashlar.storage.log.scan;

import org.jspecify.annotations.NullMarked;
