package io.ashlar.storage.btree.examples;

// snippet: bank
import static io.ashlar.storage.log.StorageCodec.recordKeys;
import static io.ashlar.storage.log.StorageCodec.recordValues;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import java.nio.file.Path;

class Bank {
  record AccountKey(String owner, int number) {}

  record Account(String label, long balance) {
    Account plus(long amount) {
      return new Account(label, balance + amount);
    }
  }

  private final BTreeStore store;
  private final Tree<AccountKey, Account> accounts; // thread-safe, and valid until the store closes

  Bank(BTreeStore store) {
    this.store = store;
    accounts = store.tree("accounts", recordKeys(AccountKey.class), recordValues(Account.class));
  }

  void transfer(AccountKey from, AccountKey to, long amount) {
    store.useTransaction(tx -> { // serializable, durable, and run again after a conflict
      accounts.in(tx).update(from, account -> account.plus(-amount));
      accounts.in(tx).update(to, account -> account.plus(amount));
    });
  }

  public static void main(String[] arguments) {
    AccountKey checking = new AccountKey("Ann", 1);
    AccountKey savings = new AccountKey("Ann", 2);
    try (BTreeStore store = BTreeStore.open(Path.of(arguments[0]))) {
      Bank bank = new Bank(store);
      bank.accounts.put(checking, new Account("checking", 100)); // a transaction of its own
      bank.accounts.put(savings, new Account("savings", 0));
      bank.transfer(checking, savings, 30);
      var accountsOfAnn = bank.accounts.entriesWithPrefix("Ann");
      accountsOfAnn.forEach(entry -> System.out.println(entry.getValue().balance())); // 70, then 30
    }
  }
}
// end
