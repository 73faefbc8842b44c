package io.ashlar.benchmarks.storage.adapter;

import static java.util.Objects.requireNonNull;

import io.ashlar.benchmarks.codec.Customer;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.StorageCodec;
import java.nio.file.Path;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

/**
 * A store of records by their ids, implemented as the first example in each library's guide shows.
 */
public interface RecordStore extends AutoCloseable {
  static RecordStore open(String library, Path folder, long memoryBytes) {
    return switch (library) {
      case "btree-records" -> new InAshlar(folder, memoryBytes);
      case "mvstore" -> new InMvStore(folder, memoryBytes);
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  void put(Customer customer);

  /** Returns a customer that exists. */
  Customer get(long id);

  @Override
  void close();

  /** Stores JSON, and decodes it in each read. */
  final class InAshlar implements RecordStore {
    private final BTreeStore store;
    private final Tree<Long, Customer> customers;

    InAshlar(Path folder, long memoryBytes) {
      store = AshlarBTreeStore.open(folder, /* sync= */ false, memoryBytes);
      customers =
          store.tree("customers", StorageCodec.longs(), StorageCodec.recordValues(Customer.class));
    }

    @Override
    public void put(Customer customer) {
      customers.put(customer.id(), customer);
    }

    @Override
    public Customer get(long id) {
      return requireNonNull(customers.get(id));
    }

    @Override
    public void close() {
      store.close();
    }
  }

  /** Returns the objects that MVStore keeps in its cached pages, without decoding them. */
  final class InMvStore implements RecordStore {
    private final MVStore store;
    private final MVMap<Long, Customer> customers;

    InMvStore(Path folder, long memoryBytes) {
      store = MvStores.open(folder, memoryBytes);
      customers = store.openMap("customers");
    }

    @Override
    public void put(Customer customer) {
      customers.put(customer.id(), customer);
    }

    @Override
    public Customer get(long id) {
      return requireNonNull(customers.get(id));
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
