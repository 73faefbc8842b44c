package io.ashlar.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.network.codec.Default;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the table of {@code docs/types.md}: each change between two versions, in both directions.
 */
class VersionsTest {
  interface Store<T> {
    T get();

    String put(T value);
  }

  enum Status {
    NEW,
    PAID,
    SHIPPED
  }

  record Order(String item, int price, Status status, List<String> tags) {}

  private static final Order ORDER = new Order("tea", 5, Status.PAID, List.of("a"));

  @RpcName("s")
  interface Old extends Store<Order> {}

  @RpcName("s")
  interface Reordered extends Store<Reordered.T> {
    record T(List<String> tags, Status status, int price, String item) {}

    T VALUE = new T(List.of("a"), Status.PAID, 5, "tea");
  }

  @RpcName("s")
  interface AddedWithDefault extends Store<AddedWithDefault.T> {
    record T(String item, @Default("1") int count, int price, Status status, List<String> tags) {}

    T VALUE = new T("tea", 1, 5, Status.PAID, List.of("a"));
  }

  @RpcName("s")
  interface AddedOptional extends Store<AddedOptional.T> {
    record T(Optional<String> note, String item, int price, Status status, List<String> tags) {}

    T VALUE = new T(Optional.empty(), "tea", 5, Status.PAID, List.of("a"));
  }

  @RpcName("s")
  interface AddedRequired extends Store<AddedRequired.T> {
    record T(String item, int price, Status status, List<String> tags, int count) {}

    T VALUE = new T("tea", 5, Status.PAID, List.of("a"), 2);
  }

  @RpcName("s")
  interface Removed extends Store<Removed.T> {
    record T(String item, int price, Status status) {}

    T VALUE = new T("tea", 5, Status.PAID);
  }

  @RpcName("s")
  interface Renamed extends Store<Renamed.T> {
    record T(String item, int cents, Status status, List<String> tags) {}

    T VALUE = new T("tea", 5, Status.PAID, List.of("a"));
  }

  @RpcName("s")
  interface Widened extends Store<Widened.T> {
    record T(String item, long price, Status status, List<String> tags) {}

    T VALUE = new T("tea", 5, Status.PAID, List.of("a"));
  }

  @RpcName("s")
  interface Overflowing extends Store<Widened.T> {
    Widened.T VALUE = new Widened.T("tea", 1L << 40, Status.PAID, List.of("a"));
  }

  @RpcName("s")
  interface Boxed extends Store<Boxed.T> {
    record T(String item, Integer price, Status status, List<String> tags) {}

    T VALUE = new T("tea", null, Status.PAID, List.of("a"));
  }

  @RpcName("s")
  interface Retyped extends Store<Retyped.T> {
    record T(String item, String price, Status status, List<String> tags) {}

    T VALUE = new T("tea", "5", Status.PAID, List.of("a"));
  }

  @RpcName("s")
  interface ListToSet extends Store<ListToSet.T> {
    record T(String item, int price, Status status, Set<String> tags) {}

    T VALUE = new T("tea", 5, Status.PAID, Set.of("a"));
  }

  @RpcName("s")
  interface RecordToBean extends Store<RecordToBean.T> {
    final class T {
      String item;
      int price;
      Status status;
      List<String> tags;

      T(String item, int price, Status status, List<String> tags) {
        this.item = item;
        this.price = price;
        this.status = status;
        this.tags = tags;
      }

      @Override
      public String toString() {
        return List.of(item, price, status, tags).toString();
      }
    }

    T VALUE = new T("tea", 5, Status.PAID, List.of("a"));
  }

  @RpcName("s")
  interface ConstantInserted extends Store<ConstantInserted.T> {
    enum Status {
      DRAFT,
      NEW,
      PAID,
      SHIPPED
    }

    record T(String item, int price, Status status, List<String> tags) {}

    T VALUE = new T("tea", 5, Status.PAID, List.of("a"));
  }

  @RpcName("s")
  interface ConstantUsed extends Store<ConstantInserted.T> {
    ConstantInserted.T VALUE =
        new ConstantInserted.T("tea", 5, ConstantInserted.Status.DRAFT, List.of("a"));
  }

  @RpcName("s")
  interface ConstantReplaced extends Store<ConstantReplaced.T> {
    enum Status {
      SHIPPED,
      @Default
      OPEN
    }

    record T(String item, int price, Status status, List<String> tags) {}

    T VALUE = new T("tea", 5, Status.OPEN, List.of("a"));
  }

  /** In the order of the table. */
  private static final List<Class<?>> CHANGES =
      List.of(
          Reordered.class,
          AddedWithDefault.class,
          AddedOptional.class,
          AddedRequired.class,
          Removed.class,
          Renamed.class,
          Widened.class,
          Overflowing.class,
          Boxed.class,
          Retyped.class,
          ListToSet.class,
          RecordToBean.class,
          ConstantInserted.class,
          ConstantUsed.class,
          ConstantReplaced.class);

  @RegisterExtension final Resources resources = new Resources();

  static Stream<Arguments> rows() throws IOException {
    List<String[]> rows =
        Files.readAllLines(MarkdownSnippets.moduleDirectory().resolve("../docs/types.md")).stream()
            .filter(line -> line.matches("\\| \\d+ .*"))
            .map(line -> line.replace("`", "").split("\\s*\\|\\s*"))
            .toList();
    assertThat(rows).hasSameSizeAs(CHANGES);
    return rows.stream()
        .map(
            row -> Arguments.of(row[2], CHANGES.get(Integer.parseInt(row[1]) - 1), row[3], row[4]));
  }

  private <S> S connect(Class<S> client, Class<?> server, Object handler) {
    RpcServer started = resources.closing(serve(server, handler).build());
    return resources
        .closing(RpcClient.builder().address("localhost", started.port()).build())
        .service(client);
  }

  private static <S> RpcServerBuilder serve(Class<S> type, Object handler) {
    return RpcServer.builder().service(type, type.cast(handler));
  }

  @SuppressWarnings("unchecked")
  private Store<Object> store(Class<?> client, Class<?> server, Object value) {
    InvocationHandler handler =
        (proxy, method, arguments) -> arguments == null ? value : arguments[0].toString();
    return (Store<Object>)
        connect(
            client,
            server,
            Proxy.newProxyInstance(server.getClassLoader(), new Class<?>[] {server}, handler));
  }

  /** Sends a value as a result and as an argument. */
  private void assertArrives(
      Class<?> writer, Object value, Class<?> reader, Object equivalent, String expected) {
    List<Supplier<Object>> ways =
        List.of(
            store(reader, writer, value)::get, () -> store(writer, reader, equivalent).put(value));
    for (Supplier<Object> way : ways) {
      if (expected.startsWith("works")) {
        assertThat(way.get()).hasToString(equivalent.toString());
      } else {
        assertThatThrownBy(way::get)
            .isInstanceOf(RpcException.class)
            .hasMessageContaining(expected.substring("fails: ".length()));
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("rows")
  @Tag("long")
  void changedTypeIsDecodedCorrectlyOrTheErrorNamesTheChange(
      String change, Class<?> changed, String oldToNew, String newToOld) throws Exception {
    Object value = changed.getField("VALUE").get(null);
    Object equivalent =
        changed == Overflowing.class
            ? Widened.VALUE
            : changed == ConstantUsed.class
                ? ConstantInserted.VALUE
                : changed == Boxed.class ? new Boxed.T("tea", 5, Status.PAID, List.of("a")) : value;

    assertArrives(Old.class, ORDER, changed, equivalent, oldToNew);
    assertArrives(changed, value, Old.class, ORDER, newToOld);
  }

  @RpcName("s")
  interface Before {
    void take(String item);
  }

  @RpcName("s")
  interface After {
    String take(String item, @Default("1") int count);
  }

  @Test
  void parametersAndAResultCanBeAdded() {
    List<Integer> counts = new CopyOnWriteArrayList<>();
    After after = (item, count) -> "taken: " + counts.add(count);
    Before before = item -> {};

    connect(Before.class, After.class, after).take("tea");

    assertThat(counts).containsExactly(1);
    assertThatThrownBy(() -> connect(After.class, Before.class, before).take("tea", 2))
        .hasMessageContaining("has no result in the server's version");
  }

  @RpcName("s")
  interface Notifying {
    boolean delete(String path, boolean notify);
  }

  @RpcName("s")
  interface Recursing {
    boolean delete(String path, @Default("false") boolean recursive);
  }

  /** An old client's notify=true arrived as recursive=true. */
  @Test
  void replacedParameterTakesItsDefault() {
    Recursing handler = (path, recursive) -> recursive;

    assertThat(connect(Notifying.class, Recursing.class, handler).delete("/a", true)).isFalse();
  }
}
