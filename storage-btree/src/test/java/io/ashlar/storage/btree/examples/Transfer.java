package io.ashlar.storage.btree.examples;

// snippet: first transfer
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.strings;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import java.nio.file.Path;

class Transfer {
  void main(String[] arguments) {
    try (BTreeStore store = BTreeStore.open(Path.of(arguments[0]))) {
      Tree<String, Long> balances = store.tree("balances", strings(), longs());
      balances.put("Ann", 100L); // a transaction of its own
      store.useTransaction(tx -> { // serializable, durable, and run again after a conflict
        balances.in(tx).update("Ann", old -> old - 30);
        balances.in(tx).put("Bob", 30L);
      });
      IO.println(balances.get("Ann")); // 70
    }
  }
}
// end
