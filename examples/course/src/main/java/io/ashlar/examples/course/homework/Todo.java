package io.ashlar.examples.course.homework;

/** Marks a place that the learner has yet to fill in. Its message is a hint. */
public final class Todo extends Error {
  private static final long serialVersionUID = 1;

  public Todo(String hint) {
    super("Not written yet. Hint: " + hint);
  }
}
