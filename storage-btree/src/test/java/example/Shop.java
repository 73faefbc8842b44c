package example;

// snippet: shop
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.table.Condition;
import io.ashlar.storage.btree.table.Query;
import io.ashlar.storage.btree.table.Table;
import java.nio.file.Path;

class Shop {
  record Customer(long id, String email) {}

  record Order(long id, long customerId, int cents) {}

  public static void main(String[] arguments) {
    try (BTreeStore store = BTreeStore.open(Path.of(arguments[0]))) {
      Table<Customer> customers =
          Table.builder("customers", Customer.class).primaryKey("id").unique("email").open(store);
      Table<Order> orders =
          Table.builder("orders", Order.class)
              .primaryKey("id")
              .foreignKey(customers, "customerId")
              .check("positive_amount", order -> order.cents() > 0)
              .open(store);
      store.update(tx -> {
        customers.insert(tx, new Customer(1, "ann@example.com"));
        orders.insert(tx, new Order(7, 1, 950));
      });
      Query<Order> ofAnn = orders.query().where(Condition.equal("customerId", 1)).limit(10);
      System.out.println(store.read(ofAnn::list)); // [Order[id=7, customerId=1, cents=950]]
      store.update(tx -> customers.delete(tx, 1)); // throws ConstraintViolationException
    }
  }
}
// end
