package io.ashlar.storage.btree.table;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.BTreeStore;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The migrations of an application, in order. The application applies its schema each time it
 * starts, and the store runs the migrations that have not been applied yet:
 *
 * <pre>{@code
 * Schema.of("create users", migration -> migration.create(USERS_V1))
 *     .then("add plans", migration ->
 *         migration.alter(USERS_V1, USERS, old -> new User(old.id(), old.name(), Plan.FREE)))
 *     .migrate(store);
 * Table<User> users = USERS.open(store);
 * }</pre>
 *
 * <p>The store records the names of the applied migrations. It rejects a schema that lacks one of
 * them, as an older release of the application would, or that lists them in a different order.
 *
 * <p>A migration is atomic and durable: after an exception or a power loss, the store has either
 * all of its changes or none. While it runs, readers see the old tables, and other threads' commits
 * wait as in {@link BTreeStore#runExclusively}. Immutable.
 */
public final class Schema {
  private static final Logger LOG = LoggerFactory.getLogger(Schema.class);

  private final List<String> names;
  private final List<Consumer<Migration>> migrations;

  private Schema(List<String> names, List<Consumer<Migration>> migrations) {
    this.names = names;
    this.migrations = migrations;
  }

  /**
   * {@return a schema with its first migration}
   *
   * @param name see {@link #then}
   * @param changes see {@link #then}
   */
  public static Schema of(String name, Consumer<Migration> changes) {
    return new Schema(List.of(), List.of()).then(name, changes);
  }

  /**
   * {@return this schema with one more migration}
   *
   * @param name identifies the migration, and must never change
   * @param changes may read the store, but must not write to it by other means
   * @throws IllegalArgumentException if the name is taken, or is not one line of text
   */
  public Schema then(String name, Consumer<Migration> changes) {
    requireNonNull(changes, "changes");
    if (!name.matches(".+") || names.contains(name)) {
      throw new IllegalArgumentException(
          "name=" + name + ", must be one line and differ from " + names);
    }
    return new Schema(
        Stream.concat(names.stream(), Stream.of(name)).toList(),
        Stream.concat(migrations.stream(), Stream.of(changes)).toList());
  }

  /**
   * {@return the number of migrations that have been applied to a store}
   *
   * @param store the store
   */
  public static int version(BTreeStore store) {
    return history(store).size();
  }

  private static List<String> history(BTreeStore store) {
    return store.read(Catalog::read).history;
  }

  /**
   * Applies the pending migrations in order.
   *
   * @param store the store. Its trees whose names begin with {@code $} belong to the tables
   * @throws IllegalStateException if the migrations that were already applied are not a prefix of
   *     this schema's migrations
   * @throws ConstraintViolationException if a row violates a constraint of the new schema
   */
  public void migrate(BTreeStore store) {
    if (verifiedVersion(store) == names.size()
        && !(store.stats().writable()
            && store.read(view -> Catalog.read(view).hasLeftovers(view)))) {
      return;
    }
    exclusively(
        store,
        () -> {
          for (int done = verifiedVersion(store); done < names.size(); done++) {
            changeTo(store, done + 1, migrations.get(done));
          }
        });
  }

  /**
   * Undoes the last migration of this schema, so that the previous release can start again. Does
   * nothing if that migration has not been applied. A later {@link #migrate} runs it again.
   *
   * @param store the store
   * @param changes converts the tables back to their earlier definitions
   * @throws IllegalStateException if a later migration has not been undone
   * @throws ConstraintViolationException if a row violates a constraint of the earlier schema
   */
  public void rollBack(BTreeStore store, Consumer<Migration> changes) {
    exclusively(
        store,
        () -> {
          if (verifiedVersion(store) == names.size()) {
            changeTo(store, names.size() - 1, changes);
          }
        });
  }

  /**
   * Rebuilds the indexes of tables from their rows, as is required after {@link
   * BTreeStore#salvage}. This does not count as a migration.
   *
   * @param store the store
   * @param tables their current definitions
   * @throws ConstraintViolationException if a row refers to a parent row that was lost
   */
  public static void rebuild(BTreeStore store, TableDefinition<?>... tables) {
    exclusively(
        store,
        () ->
            Migration.run(
                store,
                history(store),
                migration -> List.of(tables).forEach(table -> copy(migration, table))));
  }

  private static <R extends Record> void copy(Migration migration, TableDefinition<R> table) {
    migration.alter(table, table, row -> row);
  }

  private int verifiedVersion(BTreeStore store) {
    List<String> history = history(store);
    if (history.size() > names.size() || !history.equals(names.subList(0, history.size()))) {
      throw new IllegalStateException(
          "%s has had the migrations %s, but this release lists %s; add migrations only at the end, and undo those of a newer release with Schema.rollBack"
              .formatted(store, history, names));
    }
    return history.size();
  }

  private static void exclusively(BTreeStore store, Runnable change) {
    store.runExclusively(() -> {
      Migration.deleteLeftovers(store);
      change.run();
    });
  }

  private void changeTo(BTreeStore store, int version, Consumer<Migration> changes) {
    Migration.run(store, names.subList(0, version), changes);
    LOG.atInfo()
        .addKeyValue("name", store.name())
        .addKeyValue("version", version)
        .log("{} now has schema version {}", store.name(), version);
  }
}
