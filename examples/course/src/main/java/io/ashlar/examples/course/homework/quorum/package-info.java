/** The quorum lab of week 2. Only {@code QuorumNode} is unfinished, and you can add classes. */
package io.ashlar.examples.course.homework.quorum;
