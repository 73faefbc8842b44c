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
  static class Users {
    private final Tree<Long, String> emails;
    private final Tree<String, Long> byEmail;

    Users(BTreeStore store) {
      emails = store.tree("emails", longs(), strings());
      byEmail = store.tree("users by email", strings(), longs());
    }

    void setEmail(Transaction tx, long id, String email) {
      Long owner = byEmail.in(tx).get(email); // validated at the commit, even if there is none
      if (owner != null && owner != id) {
        throw new IllegalArgumentException(email + " belongs to user " + owner);
      }
      String previous = emails.in(tx).get(id);
      if (previous != null) {
        byEmail.in(tx).delete(previous);
      }
      emails.in(tx).put(id, email);
      byEmail.in(tx).put(email, id);
    }

    Long findByEmail(String email) {
      return byEmail.get(email);
    }
  }

  // end

  @Test
  void indexFollowsAChangeAndRejectsADuplicate() {
    try (BTreeStore store = BTreeStore.open(directory)) {
      Users users = new Users(store);
      store.useTransaction(tx -> users.setEmail(tx, 1, "ann@example.com"));
      store.useTransaction(tx -> users.setEmail(tx, 1, "ann@example.org"));

      assertThat(users.findByEmail("ann@example.com")).isNull();
      assertThat(users.findByEmail("ann@example.org")).isEqualTo(1);
      assertThatThrownBy(() -> store.useTransaction(tx -> users.setEmail(tx, 2, "ann@example.org")))
          .hasMessage("ann@example.org belongs to user 1");
    }
  }

  @Test
  void onlyOneOfTwoConcurrentTransactionsGetsAnAddress() {
    try (BTreeStore store = BTreeStore.open(directory);
        Transaction first = store.begin(Isolation.SERIALIZABLE);
        Transaction second = store.begin(Isolation.SERIALIZABLE)) {
      Users users = new Users(store);
      users.setEmail(first, 1, "ann@example.com");
      users.setEmail(second, 2, "ann@example.com");

      first.commit();

      assertThatThrownBy(second::commit).isInstanceOf(ConflictException.class);
      assertThat(users.findByEmail("ann@example.com")).isEqualTo(1);
    }
  }
}
