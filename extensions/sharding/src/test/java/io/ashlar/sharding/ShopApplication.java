package io.ashlar.sharding;

import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderBy;
import jakarta.persistence.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.JDBCType;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Delete;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.session.SqlSessionManager;
import org.apache.ibatis.transaction.managed.ManagedTransactionFactory;
import org.flywaydb.core.Flyway;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.SQLDialect;
import org.jooq.Table;
import org.jooq.impl.DSL;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactory;
import org.springframework.jdbc.datasource.ShardingKeyDataSourceAdapter;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Ordinary operations of Spring Data JPA, jOOQ, MyBatis and Flyway, and their outcomes on one data
 * source.
 */
final class ShopApplication {
  static final String REJECTED = "rejected";

  private static final Table<?> CART = DSL.table(DSL.name("public", "cart"));
  private static final Field<Long> ID = DSL.field(DSL.name("public", "cart", "id"), Long.class);
  private static final Field<Long> USER =
      DSL.field(DSL.name("public", "cart", "user_id"), Long.class);
  private static final Field<String> NAME =
      DSL.field(DSL.name("public", "cart", "name"), String.class);

  final Map<String, List<String>> outcomes = new LinkedHashMap<>();
  private final ThreadLocal<Long> currentUser = new ThreadLocal<>();
  private final DataSource source;
  private final DataSource migrations;
  private final Path scripts;
  private TransactionTemplate transactions;
  private Carts carts;
  private long user;

  @Entity(name = "cart")
  static class Cart {
    @Id Long id;

    @Column(name = "user_id")
    long userId;

    String name;
    @Version Integer version;

    @OneToMany(mappedBy = "cart", cascade = CascadeType.ALL, orphanRemoval = true)
    @OrderBy("id")
    List<Item> items = new ArrayList<>();

    Cart() {}

    Cart(long user, int number, String name) {
      this.id = user * 100 + number;
      this.userId = user;
      this.name = name;
      items.add(new Item(this, id));
    }
  }

  @Entity(name = "item")
  static class Item {
    @Id long id;

    @Column(name = "user_id")
    long userId;

    @ManyToOne Cart cart;
    int quantity = 1;

    Item() {}

    Item(Cart cart, long id) {
      this.id = id;
      this.userId = cart.userId;
      this.cart = cart;
    }
  }

  interface Carts extends JpaRepository<Cart, Long> {
    Page<Cart> findByUserId(long user, Pageable page);

    long countByUserId(long user);

    long deleteByUserIdAndName(long user, String name);

    @Query("select c from cart c join fetch c.items where c.userId = ?1")
    List<Cart> withItems(long user);

    @Modifying
    @Query("update cart c set c.name = upper(c.name) where c.userId = ?1")
    int shout(long user);
  }

  interface Mapper {
    @Insert(
        "<script>insert into cart(id, user_id) values <foreach item='n' collection='{30, 31}' separator=','>(#{user} * 100 + #{n}, #{user})</foreach></script>")
    int insertSeveral(@Param("user") long user);

    @Update(
        "<script>update cart <set><if test='user > 0'>name = 'bag',</if></set> where id = #{user} * 100 + 30</script>")
    int updateDynamically(@Param("user") long user);

    @Delete("delete from cart where id = #{user} * 100 + 31")
    int deleteById(@Param("user") long user);

    @Select(
        "select sum(quantity) from cart c join item on cart_id = c.id where c.user_id = #{user}")
    List<String> joinChildren(@Param("user") long user);

    @Select("select n from cart_counts where user_id = #{user}")
    List<String> readAView(@Param("user") long user);

    @Select("select carts_of(#{user})")
    List<String> callAFunction(@Param("user") long user);

    @Select("select code from cart, country where user_id = #{user} order by id, code")
    List<String> joinAReferenceTable(@Param("user") long user);

    @Select("select pg_try_advisory_xact_lock(#{user})")
    List<String> takeAnAdvisoryLock(@Param("user") long user);

    @Select(
        "with gone as (delete from cart where id = #{user} * 100 + 30 returning name) table gone")
    List<String> writeInACommonTable(@Param("user") long user);

    @Select("select avg(quantity) from item where user_id >= #{user}")
    List<String> averageOverAll(@Param("user") long user);

    @Select("select id from cart where user_id in (#{user}, 5, 6) order by id")
    List<String> inListOverAll(@Param("user") long user);

    @Insert("insert into country values ('c' || #{user})")
    int writeAReferenceTable(@Param("user") long user);
  }

  ShopApplication(DataSource database, Path scripts) {
    this.scripts = scripts;
    source = database instanceof ShardedDataSource shop ? boundToTheCurrentUser(shop) : database;
    migrations = database instanceof ShardedDataSource shop ? shop.forMigrations() : database;
  }

  private DataSource boundToTheCurrentUser(ShardedDataSource shop) {
    // snippet: spring
    ShardingKeyDataSourceAdapter dataSource = new ShardingKeyDataSourceAdapter(shop);
    dataSource.setShardingKeyProvider(() ->
        currentUser.get() == null
            ? null
            : shop.createShardingKeyBuilder().subkey(currentUser.get(), JDBCType.BIGINT).build());
    // end
    return dataSource;
  }

  ShopApplication run() throws Exception {
    migrate(
        "create tables",
        """
        create table country(code text primary key);
        insert into country values ('de'), ('fr');
        create table cart(id bigint, user_id bigint, name text, version int default 0, primary key (user_id, id));
        create table item(id bigint, user_id bigint, cart_id bigint, quantity int, primary key (user_id, id),
          foreign key (user_id, cart_id) references cart)
        """);
    migrate(
        "create a view and a function",
        "create view cart_counts as select user_id, count(*) n from cart group by 1;"
            + " create function carts_of(bigint) returns bigint language sql as 'select n from cart_counts where user_id = $1'");
    var factory = new LocalContainerEntityManagerFactoryBean();
    factory.setDataSource(source);
    factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    factory.setManagedTypes(PersistenceManagedTypes.of(Cart.class.getName(), Item.class.getName()));
    factory.setJpaPropertyMap(
        Map.of("hibernate.jdbc.batch_size", 20, "hibernate.hbm2ddl.auto", "validate"));
    factory.afterPropertiesSet();
    try (EntityManagerFactory entities = factory.getObject()) {
      transactions = new TransactionTemplate(new JpaTransactionManager(entities));
      runJpa(SharedEntityManagerCreator.createSharedEntityManager(entities));
      DataSource joining = new TransactionAwareDataSourceProxy(source);
      runJooq(DSL.using(joining, SQLDialect.POSTGRES));
      Configuration myBatis =
          new Configuration(new Environment("shop", new ManagedTransactionFactory(), joining));
      myBatis.addMapper(Mapper.class);
      runMyBatis(
          SqlSessionManager.newInstance(new SqlSessionFactoryBuilder().build(myBatis))
              .getMapper(Mapper.class));
    }
    migrate(
        "add and backfill a column",
        "alter table item add cents int; update item set cents = 5 * quantity; alter table item alter cents set not null");
    migrate(
        "backfill from the parent",
        "update item i set cents = cents + length(c.name) from cart c where c.user_id = i.user_id and c.id = i.cart_id");
    migrate(
        "seed several shards",
        "insert into cart values (199, 1); insert into cart values (299, 2); insert into cart values (399, 3)");
    migrate(
        "index and rename", "create index on item(cents); alter table item rename cents to price");
    return this;
  }

  private Cart cart() {
    return carts.findById(user * 100 + 1).orElseThrow();
  }

  private void runJpa(EntityManager entities) throws SQLException {
    carts = new JpaRepositoryFactory(entities).getRepository(Carts.class);
    bound(
        "JPA: save",
        () -> carts.save(new Cart(user, 1, "book")).id + carts.save(new Cart(user, 2, "lamp")).id);
    bound(
        "JPA: save with children", () -> carts.saveAndFlush(new Cart(user, 9, "pen")).items.size());
    bound("JPA: find by id", () -> cart().name);
    bound("JPA: find an absent id", () -> carts.findById(user * 100 + 77).isPresent());
    bound("JPA: load lazy children", () -> cart().items.size());
    bound("JPA: update the parent by id", () -> cart().name = "renamed");
    bound("JPA: update a child by id", () -> cart().items.get(0).quantity = 7);
    bound(
        "JPA: update a child through its own id",
        () -> entities.find(Item.class, user * 100 + 2).quantity = 8);
    bound("JPA: add a child", () -> cart().items.add(new Item(cart(), user * 100 + 50)));
    bound("JPA: remove an orphan", () -> cart().items.remove(1).id);
    bound("JPA: read the version", () -> cart().version);
    bound(
        "JPA: lock pessimistically",
        () -> entities.find(Cart.class, user * 100 + 1, LockModeType.PESSIMISTIC_WRITE).name);
    bound("JPA: exists", () -> carts.existsById(user * 100 + 1));
    bound(
        "JPA: find several ids",
        () -> carts.findAllById(List.of(user * 100 + 1, user * 100 + 2)).size());
    bound(
        "JPA: save a batch",
        () -> carts.saveAll(List.of(new Cart(user, 7, "ink"), new Cart(user, 8, "map"))).size());
    bound(
        "JPA: derived page",
        () ->
            carts
                .findByUserId(user, PageRequest.of(1, 2, Sort.by("id")))
                .map(cart -> cart.name)
                .toList());
    bound("JPA: derived count", () -> carts.countByUserId(user));
    bound("JPA: fetch join", () -> carts.withItems(user).size());
    bound("JPA: bulk update", () -> carts.shout(user));
    bound("JPA: derived delete with cascade", () -> carts.deleteByUserIdAndName(user, "PEN"));
    unbound("JPA: count all", () -> carts.count());
    unbound(
        "JPA: page over all",
        () ->
            carts
                .findAll(PageRequest.of(1, 4, Sort.by("name", "id")))
                .map(cart -> cart.id)
                .toList());
    unbound("JPA: find by id without a key", () -> carts.findById(201L).orElseThrow().name);
    unbound(
        "JPA: delete everywhere",
        () -> entities.createQuery("delete from item where quantity < 0").executeUpdate());
  }

  private void runJooq(DSLContext sql) throws SQLException {
    bound(
        "jOOQ: insert returning",
        () ->
            sql.insertInto(CART, ID, USER, NAME)
                .values(user * 100 + 20, user, "cup")
                .returningResult(NAME)
                .fetch());
    bound(
        "jOOQ: upsert",
        () ->
            sql.insertInto(CART, ID, USER)
                .values(user * 100 + 20, user)
                .onConflict(USER, ID)
                .doUpdate()
                .set(NAME, "mug")
                .execute());
    bound(
        "jOOQ: insert from select",
        () ->
            sql.insertInto(CART, ID, USER)
                .select(
                    DSL.select(DSL.max(ID).plus(1), USER)
                        .from(CART)
                        .where(USER.eq(user))
                        .groupBy(USER))
                .execute());
    bound(
        "jOOQ: update",
        () -> sql.update(CART).set(NAME, "jar").where(ID.eq(user * 100 + 21)).execute());
    bound(
        "jOOQ: merge",
        () ->
            sql.mergeInto(CART)
                .using(DSL.selectOne())
                .on(ID.eq(user * 100 + 21))
                .whenMatchedThenUpdate()
                .set(NAME, "pot")
                .execute());
    bound(
        "jOOQ: batch",
        () ->
            Arrays.toString(
                sql.batch(
                        sql.update(CART).set(NAME, "tin").where(ID.eq(user * 100 + 21)),
                        sql.delete(CART).where(ID.eq(user * 100 + 20)))
                    .execute()));
    bound("jOOQ: exists", () -> sql.fetchExists(CART, USER.eq(user)));
    bound(
        "jOOQ: count a query",
        () -> sql.fetchCount(DSL.select(ID).from(CART).where(USER.eq(user))));
    bound(
        "jOOQ: window function",
        () ->
            sql.select(DSL.rank().over().orderBy(NAME))
                .from(CART)
                .where(USER.eq(user))
                .orderBy(ID)
                .fetch());
    bound(
        "jOOQ: common table",
        () ->
            sql.with("own")
                .as(DSL.select(ID).from(CART).where(USER.eq(user)))
                .selectCount()
                .from("own")
                .fetch());
    bound(
        "jOOQ: multiset",
        () ->
            sql.select(DSL.multiset(DSL.select(ID).from(CART).where(USER.eq(user)).orderBy(ID)))
                .fetch()
                .formatJSON());
    bound(
        "jOOQ: skip locked",
        () ->
            sql.select(ID)
                .from(CART)
                .where(USER.eq(user))
                .orderBy(ID)
                .limit(1)
                .forUpdate()
                .skipLocked()
                .fetch());
    bound(
        "jOOQ: stream",
        () -> sql.select(ID).from(CART).where(USER.eq(user)).fetchSize(2).stream().count());
    unbound(
        "jOOQ: update by a qualified key",
        () ->
            sql.update(CART)
                .set(NAME, "box")
                .where(USER.eq(user), ID.eq(user * 100 + 21))
                .execute());
    unbound(
        "jOOQ: group over all",
        () -> sql.select(NAME, DSL.count()).from(CART).groupBy(NAME).orderBy(NAME).fetch());
    unbound(
        "jOOQ: seek over all",
        () -> sql.select(ID).from(CART).orderBy(ID).seek(150L).limit(5).fetch());
    unbound(
        "jOOQ: distinct over all", () -> sql.selectDistinct(NAME).from(CART).orderBy(NAME).fetch());
    unbound(
        "jOOQ: window function over all",
        () -> sql.select(DSL.rank().over().orderBy(NAME)).from(CART).orderBy(ID).fetch());
  }

  private void runMyBatis(Mapper mapper) throws SQLException {
    bound("MyBatis: insert several", () -> mapper.insertSeveral(user));
    bound("MyBatis: update dynamically", () -> mapper.updateDynamically(user));
    bound("MyBatis: delete by id", () -> mapper.deleteById(user));
    bound("MyBatis: join children", () -> mapper.joinChildren(user));
    bound("MyBatis: read a view", () -> mapper.readAView(user));
    bound("MyBatis: call a function", () -> mapper.callAFunction(user));
    bound("MyBatis: join a reference table", () -> mapper.joinAReferenceTable(user));
    bound("MyBatis: take an advisory lock", () -> mapper.takeAnAdvisoryLock(user));
    bound("MyBatis: write in a common table", () -> mapper.writeInACommonTable(user));
    unbound("MyBatis: average over all", () -> mapper.averageOverAll(user));
    unbound("MyBatis: in list over all", () -> mapper.inListOverAll(user));
    unbound("MyBatis: write a reference table", () -> mapper.writeAReferenceTable(user));
  }

  private void migrate(String name, String script) throws IOException, SQLException {
    Files.writeString(
        Files.createDirectories(scripts).resolve("V" + (outcomes.size() + 1) + "__step.sql"),
        script);
    record(
        "Flyway: " + name,
        List.of(
            ""
                + Flyway.configure()
                    .dataSource(migrations)
                    .locations("filesystem:" + scripts)
                    .load()
                    .migrate()
                    .migrationsExecuted));
  }

  private void bound(String name, Supplier<Object> operation) throws SQLException {
    runForThreeUsers(name, operation, () -> currentUser.set(user));
  }

  private void unbound(String name, Supplier<Object> operation) throws SQLException {
    runForThreeUsers(name, operation, () -> {});
  }

  private void runForThreeUsers(String name, Supplier<Object> operation, Runnable bind)
      throws SQLException {
    List<String> results = new ArrayList<>();
    for (user = 1; user <= 3; user++) {
      bind.run();
      try {
        results.add(transactions.execute(status -> String.valueOf(operation.get())));
      } catch (RuntimeException e) {
        if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
            .noneMatch(SQLFeatureNotSupportedException.class::isInstance)) {
          throw e;
        }
        results.add(REJECTED);
      } finally {
        currentUser.remove();
      }
    }
    record(name, results);
  }

  /** An outcome consists of the results and of all rows afterwards. */
  private void record(String name, List<String> results) throws SQLException {
    List<String> outcome = new ArrayList<>(results);
    for (String table : List.of("cart", "item", "country")) {
      outcome.addAll(Databases.table(source, "select * from " + table + " order by 1"));
    }
    outcomes.put(name, outcome);
  }
}
