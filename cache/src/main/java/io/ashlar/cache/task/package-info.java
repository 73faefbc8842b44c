/** How background tasks run by default. Exported to the JSR-107 provider only. */
@NullMarked
package io.ashlar.cache.task;

import org.jspecify.annotations.NullMarked;
