/** The forms in which a model is written: text, workbooks, pages, pictures. Not exported. */
@NullMarked
package io.ashlar.capacity.planner.output;

import org.jspecify.annotations.NullMarked;
