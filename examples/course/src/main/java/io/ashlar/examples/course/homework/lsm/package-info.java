/** The LSM lab of week 2. The check compiles all classes of this package, so add your own here. */
package io.ashlar.examples.course.homework.lsm;
