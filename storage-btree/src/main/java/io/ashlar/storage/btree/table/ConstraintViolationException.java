package io.ashlar.storage.btree.table;

import io.ashlar.storage.log.StorageException;

/**
 * Thrown if a row would violate a constraint. The operation has changed nothing, so its transaction
 * can continue. The message names the constraint, the table and the key.
 */
public final class ConstraintViolationException extends StorageException {
  private static final long serialVersionUID = 1L;

  /** The kinds of constraints. */
  public enum Kind {
    /** Another row has the same primary key. */
    PRIMARY_KEY,
    /** Another row has the same non-null values in the columns of a unique index. */
    UNIQUE,
    /** A column that must not be null is null. */
    NOT_NULL,
    /** The row does not satisfy a check constraint. */
    CHECK,
    /** A row refers to a missing parent row, or a row to be deleted is still referenced. */
    FOREIGN_KEY
  }

  /** The kind of the constraint. */
  private final Kind kind;

  /** The name of the constraint. */
  private final String constraint;

  ConstraintViolationException(Kind kind, String constraint, String message) {
    super(message, null);
    this.kind = kind;
    this.constraint = constraint;
  }

  static ConstraintViolationException of(
      Kind kind, String constraint, String table, String finding) {
    return new ConstraintViolationException(
        kind,
        constraint,
        "%s constraint %s is violated in table %s: %s"
            .formatted(kind.name().replace('_', ' '), constraint, table, finding));
  }

  /** {@return the kind of the constraint} */
  public Kind kind() {
    return kind;
  }

  /** {@return the name of the constraint, such as {@code orders_customerId_fkey}} */
  public String constraint() {
    return constraint;
  }
}
