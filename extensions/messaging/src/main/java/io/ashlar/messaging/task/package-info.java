/** Background tasks on Redis: immediate, delayed or recurring. Needs Lettuce 7. */
@NullMarked
package io.ashlar.messaging.task;

import org.jspecify.annotations.NullMarked;
