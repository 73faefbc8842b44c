package example;

// snippet: bank
import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.strings;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import java.nio.file.Path;

class Bank {
  public static void main(String[] arguments) {
    try (BTreeStore store = BTreeStore.open(Path.of(arguments[0]))) {
      store.update(tx -> tx.tree("accounts", strings(), longs()).put("Ann", 100L));
      store.update(tx -> { // serializable, durable, and run again after a conflict
        Tree<String, Long> accounts = tx.tree("accounts", strings(), longs());
        accounts.put("Ann", accounts.get("Ann") - 30);
        accounts.put("Bob", accounts.getOrDefault("Bob", 0L) + 30);
      });
      Long balance = store.read(view -> view.tree("accounts", strings(), longs()).get("Ann"));
      System.out.println(balance); // 70
    }
  }
}
// end
