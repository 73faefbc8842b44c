package io.ashlar.storage.btree.examples;

// snippet: bank
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.StorageCodec;
import java.nio.file.Path;

class Bank {
  record AccountKey(String owner, int number) {}

  record Account(String label, long balance) {
    Account plus(long amount) {
      return new Account(label, balance + amount);
    }
  }

  static final StorageCodec<AccountKey> KEYS = StorageCodec.recordKeys(AccountKey.class);
  static final StorageCodec<Account> VALUES = StorageCodec.recordValues(Account.class);

  public static void main(String[] arguments) {
    AccountKey checking = new AccountKey("Ann", 1);
    AccountKey savings = new AccountKey("Ann", 2);
    try (BTreeStore store = BTreeStore.open(Path.of(arguments[0]))) {
      store.useTransaction(tx -> {
        tx.tree("accounts", KEYS, VALUES).put(checking, new Account("checking", 100));
        tx.tree("accounts", KEYS, VALUES).put(savings, new Account("savings", 0));
      });
      store.useTransaction(tx -> { // serializable, durable, and run again after a conflict
        Tree<AccountKey, Account> accounts = tx.tree("accounts", KEYS, VALUES);
        accounts.put(checking, accounts.get(checking).plus(-30));
        accounts.put(savings, accounts.get(savings).plus(30));
      });
      try (var snapshot = store.snapshot()) {
        for (var entry : snapshot.tree("accounts", KEYS, VALUES).entriesWithPrefix("Ann")) {
          System.out.println(entry.getValue().balance()); // 70, then 30
        }
      }
    }
  }
}
// end
