package io.ashlar.storage.btree.picture;

/**
 * Listens to all changes to the structure of a tree. Called in the thread that makes the change.
 *
 * <p>The listener may inspect the tree ({@code shape()}), but must not change it. The tree is
 * complete, including all links, but a node may have one child too many or too few, which the next
 * step corrects.
 */
@FunctionalInterface
public interface StepListener {

  /**
   * Called after each change. An exception thrown by this method is passed to the caller of {@code
   * put} or {@code remove}, and leaves the tree in an incomplete state.
   *
   * @param step the change
   */
  void onStep(TreeStep step);
}
