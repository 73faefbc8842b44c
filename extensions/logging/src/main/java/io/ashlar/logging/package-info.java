/** A Logback encoder for JSON lines in the Elastic Common Schema. */
@NullMarked
package io.ashlar.logging;

import org.jspecify.annotations.NullMarked;
