/** Rate-limited logging for connection warnings, which any peer can trigger. */
@NullMarked
package io.ashlar.network.log;

import org.jspecify.annotations.NullMarked;
