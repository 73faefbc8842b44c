/** Numbers as readers want them, and text files. Not exported. */
@NullMarked
package io.ashlar.capacity.planner.text;

import org.jspecify.annotations.NullMarked;
