/** The formats of docs/formats/messages.md. Not exported. */
@NullMarked
package io.ashlar.messaging.format;

import org.jspecify.annotations.NullMarked;
