/** The process handling that the real servers share. Not exported. */
@NullMarked
package io.ashlar.testkit.server;

import org.jspecify.annotations.NullMarked;
