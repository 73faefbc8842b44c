package io.ashlar.storage.btree.examples;

import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.ConflictException;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A unique secondary index is a second tree that changes in the same transaction as the first. */
class UniqueIndexExampleTest {
  @TempDir Path directory;

  // snippet: index
  static void setEmail(Transaction tx, long id, String email) {
    Tree<Long, String> users = tx.tree("users", longs(), strings());
    Tree<String, Long> byEmail = tx.tree("users by email", strings(), longs());
    Long owner = byEmail.get(email); // validated at the commit, even if there is none
    if (owner != null && owner != id) {
      throw new IllegalArgumentException(email + " belongs to user " + owner);
    }
    String previous = users.get(id);
    if (previous != null) {
      byEmail.delete(previous);
    }
    users.put(id, email);
    byEmail.put(email, id);
  }

  // end

  static Long findByEmail(BTreeStore store, String email) {
    return store.read(view -> view.tree("users by email", strings(), longs()).get(email));
  }

  @Test
  void indexFollowsAChangeAndRejectsADuplicate() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      store.useTransaction(tx -> setEmail(tx, 1, "ann@example.com"));
      store.useTransaction(tx -> setEmail(tx, 1, "ann@example.org"));

      assertThat(findByEmail(store, "ann@example.com")).isNull();
      assertThat(findByEmail(store, "ann@example.org")).isEqualTo(1);
      assertThatThrownBy(() -> store.useTransaction(tx -> setEmail(tx, 2, "ann@example.org")))
          .hasMessage("ann@example.org belongs to user 1");
    }
  }

  @Test
  void onlyOneOfTwoConcurrentTransactionsGetsAnAddress() {
    try (BTreeStore store = BTreeStore.open(directory);
        Transaction first = store.begin(Isolation.SERIALIZABLE);
        Transaction second = store.begin(Isolation.SERIALIZABLE)) {
      setEmail(first, 1, "ann@example.com");
      setEmail(second, 2, "ann@example.com");

      first.commit();

      assertThatThrownBy(second::commit).isInstanceOf(ConflictException.class);
      assertThat(findByEmail(store, "ann@example.com")).isEqualTo(1);
    }
  }
}
