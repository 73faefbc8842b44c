/** Connects the application to its databases, its broker and its other processes. */
@NullMarked
package io.ashlar.examples.microblog.platform;

import org.jspecify.annotations.NullMarked;
