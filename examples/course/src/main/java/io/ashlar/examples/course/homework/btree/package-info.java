/** The B+tree lab of week 2. Add your own classes to this package. */
package io.ashlar.examples.course.homework.btree;
