package io.ashlar.storage.btree;

import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.recordValues;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageCodec;
import java.math.BigInteger;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store rejects a value or a key codec with which its entries could not be read. */
class UnreadableRecordsTest {
  record Id(int id) {}

  record LongId(long id) {}

  record Account(BigInteger cents) {}

  private static final StorageCodec<Id> KEYS = recordKeys(Id.class);
  private static final StorageCodec<Account> VALUES = recordValues(Account.class);

  @Test
  void entrySurvivesAValueBeyondALimitAndAChangedKey(@TempDir Path directory) {
    try (BTreeStore store = BTreeStore.open(directory)) {
      store.tree("accounts", KEYS, VALUES).put(new Id(1), new Account(BigInteger.TEN));

      assertThatThrownBy(() ->
              store
                  .tree("accounts", KEYS, VALUES)
                  .put(new Id(1), new Account(BigInteger.TEN.pow(1_000))))
          .hasMessageContaining("1001 characters");
      assertThatThrownBy(() ->
              store.read(view -> store.tree("accounts", recordKeys(LongId.class), VALUES).at(view)))
          .hasMessageContainingAll("LongId", "(int)", "(long id)", "new name");
      assertThatThrownBy(() ->
              store.useTransaction(
                  tx -> store.tree("accounts", recordKeys(LongId.class), VALUES).in(tx)))
          .hasMessageContainingAll("LongId", "(int)", "(long id)", "new name");
      assertThatThrownBy(() -> store.tree("accounts", recordValues(Id.class), VALUES))
          .hasMessageContaining("recordKeys");

      assertThat(store.tree("accounts", KEYS, VALUES).get(new Id(1)))
          .isEqualTo(new Account(BigInteger.TEN));
    }
  }
}
