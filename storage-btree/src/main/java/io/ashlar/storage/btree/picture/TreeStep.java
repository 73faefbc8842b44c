package io.ashlar.storage.btree.picture;

/**
 * One change to the structure of a tree, reported to a {@link StepListener} directly afterwards.
 *
 * @param kind the kind of change
 * @param node the {@linkplain NodeShape#id() id} of the changed node
 * @param other the id of the other node involved
 */
public record TreeStep(Kind kind, int node, int other) {

  /** The kinds of changes to the structure of a tree. */
  public enum Kind {
    /**
     * {@code node} was too full. Its upper part was moved to {@code other}, a new node to its
     * right.
     */
    SPLIT,
    /** {@code node} borrowed keys from {@code other}, a neighbor with more. */
    BORROW,
    /** {@code node} received all keys of {@code other}, its right neighbor, which was removed. */
    MERGE,
    /** {@code node} is the new root above {@code other}, the old one, which is split next. */
    ROOT_GROW,
    /**
     * {@code node} is the new root. It was the only child of {@code other}, the old root, which was
     * removed.
     */
    ROOT_SHRINK
  }
}
