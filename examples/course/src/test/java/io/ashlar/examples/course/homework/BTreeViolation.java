package io.ashlar.examples.course.homework;

/** A rule of the B+tree lab that the learner's tree has broken. */
final class BTreeViolation extends AssertionError {
  private static final long serialVersionUID = 1;

  /** The rules, each with the likely mistakes in an insertion and in a deletion. */
  enum Rule {
    RETURNS(
        "Call your code with these operations in a debugger. The first and the last child of a"
            + " node, and a key beyond all others, are the usual special cases."),
    VIEW(
        "root() must return a node even if the tree is empty. keys() and children() must return"
            + " lists without nulls, and no node may be its own descendant."),
    SORTED(
        "Insert a key at its sorted position, replace the value of a key that exists, and put a"
            + " new separator at the index of the child that was split.",
        "A key from the left sibling belongs at the front, and one from the right sibling at the"
            + " end. A merge of leaves drops their separator."),
    CHILDREN(
        "The split of a leaf copies its separator, but that of an inner node must move it up, so"
            + " that neither half keeps it. The half with n keys keeps n + 1 children.",
        "A merge of inner nodes pulls their separator down between them. Each merge removes one"
            + " key and one child from the parent, and a borrowed separator brings its child along."),
    OVERFULL(
        "Split a node as soon as it has too many keys. That adds a key to its parent, which may"
            + " have to split too, up to the root.",
        "Merge only if the result fits into one node, and borrow otherwise. A merge of inner"
            + " nodes also includes their separator."),
    UNDERFULL(
        "Split a node only when it has too many keys, and split it in the middle.",
        "Borrow only from a sibling that has more than minKeys, and merge otherwise. A merge takes"
            + " a key from the parent, so check the parent too, up to the root."),
    ROOT("When the last two children of the root merge, the merged node becomes the root."),
    DEPTH(
        "A split puts the new node beside the old one, under the same parent. Only a split of the"
            + " root adds a level.",
        "Repair an underfull inner node with a sibling. Only the root may be replaced with its"
            + " child."),
    SEPARATORS(
        "The separator of a split must lie between its halves. An inner node moves it up instead"
            + " of copying it, and the new node belongs directly to the right of the old one.",
        "Borrowing changes the boundary between two siblings, so update their separator. Between"
            + " inner nodes, the old separator moves down, and the sibling's key moves up."),
    ENTRIES(
        "If a key is missing, the split of a leaf must copy its separator instead of moving it up."
            + " If a key is there twice, put must search on the side where a split leaves it.",
        "Remove only the given key, if it exists, and find it as get does. Borrowing and merging"
            + " must move entries without losing or copying them."),
    CHAIN(
        "When a leaf splits, the new leaf takes over its link, and the old leaf links to the new"
            + " one.",
        "When two leaves merge, keep the left one, and let it take over the link of the right one."
            + " Otherwise a leaf of another parent may still link to the node that you dropped."),
    GET(
        "Both get and put must go to the side of a separator on which a split leaves an equal key."
            + " Use only the sign of compareTo, replace the value of a key that exists, and move each"
            + " value together with its key.",
        "Remove, borrow and merge each value together with its key. Different keys can have equal"
            + " values, so remove a value by its index. A new separator must leave an equal key on"
            + " the side where the search looks for it."),
    SCAN(
        "The lower bound is inclusive, and the upper bound is exclusive. Neither need exist, so"
            + " the first entry can be in the next leaf. Follow the links until a key is too large.");

    private final String adviceForPut;
    private final String adviceForDelete;

    Rule(String advice) {
      this(advice, advice);
    }

    Rule(String adviceForPut, String adviceForDelete) {
      this.adviceForPut = adviceForPut;
      this.adviceForDelete = adviceForDelete;
    }

    String advice(BTreeStep.Kind lastStep) {
      return lastStep == BTreeStep.Kind.DELETE ? adviceForDelete : adviceForPut;
    }
  }

  final Rule rule;

  BTreeViolation(Rule rule, String problem, Throwable cause) {
    super(problem, cause);
    this.rule = rule;
  }

  /** Throws a violation unless a condition holds. */
  static void require(boolean holds, Rule rule, String problem, Object... arguments) {
    if (!holds) {
      throw new BTreeViolation(rule, String.format(problem, arguments), null);
    }
  }
}
