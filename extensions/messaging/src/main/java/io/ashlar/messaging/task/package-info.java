/** Background tasks on Redis: immediate, delayed or recurring. Needs Lettuce 6 or 7. */
@NullMarked
package io.ashlar.messaging.task;

import org.jspecify.annotations.NullMarked;
