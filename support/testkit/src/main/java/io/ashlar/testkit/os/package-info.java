/** Operations on processes that the JDK does not offer. Not exported. */
@NullMarked
package io.ashlar.testkit.os;

import org.jspecify.annotations.NullMarked;
