/** Mails about orders, and the customers' preferences. */
@NullMarked
package io.ashlar.examples.shop.notifications;

import org.jspecify.annotations.NullMarked;
