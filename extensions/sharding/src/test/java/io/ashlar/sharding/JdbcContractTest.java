package io.ashlar.sharding;

import static io.ashlar.sharding.Databases.update;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sharding.jdbc.Facade;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.replica.ReplicatedDataSource;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.Date;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.TimeZone;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.sql.DataSource;
import javax.sql.rowset.serial.SerialBlob;
import javax.sql.rowset.serial.SerialClob;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.util.PGobject;

/** Makes the same calls on the driver and on each of our connections, and compares the outcomes. */
@Tag("ci")
class JdbcContractTest extends AccountsFixture {
  private void assertSameAsTheDriver(String what, Jdbc.Work<Object, Exception> calls) {
    String expected = outcome(shards.get(0), calls);
    for (DataSource source : List.of(db, db.forKey("account", 0), replicated)) {
      assertThat(outcome(source, calls)).as("%s on %s", what, source).isEqualTo(expected);
    }
  }

  private ReplicatedDataSource replicated;

  @BeforeAll
  void startReplicated() throws SQLException {
    replicated = ReplicatedDataSource.builder().node("only", shards.get(0)).build();
  }

  @AfterAll
  void stopReplicated() {
    replicated.close();
  }

  private static String outcome(DataSource source, Jdbc.Work<Object, Exception> calls) {
    try (Connection connection = source.getConnection()) {
      connection.setAutoCommit(false);
      Object result = calls.run(connection);
      if (result instanceof ResultSet rows) {
        return rows.next() ? "row " + rows.getString(1) : "no row";
      }
      boolean isValue =
          result == null
              || result.getClass().isArray()
              || result.getClass().getName().startsWith("java.lang");
      return isValue ? Arrays.deepToString(new Object[] {result}) : "an object";
    } catch (SQLException e) {
      return "SQLSTATE " + e.getSQLState();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static Object[] arguments(Method method, int number, String text) throws SQLException {
    List<Object> samples =
        List.of(
            text,
            number,
            2L,
            (short) 3,
            (byte) 4,
            1.5f,
            2.5,
            true,
            BigDecimal.TEN,
            new byte[] {7},
            new int[0],
            new String[] {"note"},
            new Date(0),
            new Time(0),
            new Timestamp(0),
            Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo")),
            new StringReader("abc"),
            new ByteArrayInputStream("abc".getBytes(UTF_8)),
            new SerialBlob(new byte[] {8}),
            new SerialClob(new char[] {'c'}),
            new Properties(),
            (Executor) Runnable::run);
    return MethodType.methodType(void.class, method.getParameterTypes())
        .wrap()
        .parameterList()
        .stream()
        .map(type -> samples.stream().filter(type::isInstance).findFirst().orElse(null))
        .toArray();
  }

  private static Stream<Method> methods(Class<?> type, String excluded) {
    return Stream.of(type.getDeclaredMethods())
        .filter(method ->
            Modifier.isPublic(method.getModifiers())
                && !method.toString().matches(".*(" + excluded + ").*"));
  }

  @Test
  void parameterSettersBehaveAsInTheDriver() {
    // The driver lacks most overloads for readers, which we support.
    methods(
            PreparedStatement.class,
            "SQLType|Reader,long|Clob.*Reader|AsciiStream.*(Stream|long)\\)|execute|get|Batch|clear")
        .forEach(setter ->
            assertSameAsTheDriver(
                setter.toString(),
                connection -> {
                  boolean isLargeObject = setter.getName().endsWith("lob");
                  PreparedStatement query =
                      connection.prepareStatement(
                          isLargeObject ? "select lo_get(?)::text" : "select ?::text");
                  Facade.forward(query, setter, arguments(setter, 1, "text"));
                  return query.executeQuery();
                }));
  }

  @Test
  void statementMethodsBehaveAsInTheDriver() {
    for (String sql : List.of("select 1", "delete from plain")) {
      for (boolean hasRun : new boolean[] {false, true}) {
        methods(
                Statement.class,
                "closeOnCompletion|FetchDirection\\(int|getGeneratedKeys|LargeMaxRows")
            .forEach(method ->
                assertSameAsTheDriver(
                    method + " with " + sql,
                    connection -> {
                      Statement statement = connection.createStatement();
                      if (hasRun) {
                        statement.execute(sql);
                      }
                      return Facade.forward(
                          statement,
                          method,
                          arguments(
                              method,
                              Statement.NO_GENERATED_KEYS,
                              method.getParameterCount() == 2 ? "delete from plain" : sql));
                    }));
      }
    }
  }

  @Test
  void connectionMethodsBehaveAsInTheDriver() {
    methods(
            Connection.class,
            "Savepoint\\)|abort|ShardingKey|ClientInfo\\(java.util|NetworkTimeout\\(java|Isolation\\(int|Holdability\\(int")
        .forEach(method ->
            assertSameAsTheDriver(
                method.toString(),
                connection -> {
                  Object[] arguments =
                      arguments(
                          method, 1, method.getName().equals("setSchema") ? "public" : "text");
                  int options =
                      Collections.frequency(List.of(method.getParameterTypes()), int.class);
                  if (options > 1) {
                    arguments[arguments.length - options] = ResultSet.TYPE_FORWARD_ONLY;
                    arguments[arguments.length - options + 1] = ResultSet.CONCUR_READ_ONLY;
                  }
                  Object result = Facade.forward(connection, method, arguments);
                  return result instanceof Statement statement
                      ? statement.getResultSetHoldability()
                      : result;
                }));
  }

  @Test
  void parametersKeepTheValuesThatTheyHadWhenTheyWereSet() {
    assertSameAsTheDriver(
        "mutable parameters",
        connection -> {
          PGobject json = new PGobject();
          json.setType("jsonb");
          json.setValue("1");
          int[][] numbers = {{2}};
          Array array = connection.createArrayOf("text", new String[] {"3"});
          PreparedStatement query =
              connection.prepareStatement("select concat(?, ?, ?, ?, ?::text, ?::text)");
          query.setObject(1, json);
          query.setObject(2, numbers);
          query.setArray(3, array);
          query.setObject(4, LocalDate.EPOCH);
          query.setBlob(5, (Blob) null);
          query.setClob(6, (Clob) null);
          json.setValue("9");
          numbers[0][0] = 9;
          array.free();
          return query.executeQuery();
        });
    assertRejected(() -> update(db, "select ?", new AtomicLong()), "could change");
  }

  @Test
  void callableStatementReturnsItsOutputParameter() throws SQLException {
    for (DataSource source : List.of(db.forKey("account", 0), replicated)) {
      try (Connection connection = source.getConnection();
          CallableStatement call = connection.prepareCall("{? = call upper(?)}")) {
        call.registerOutParameter(1, Types.VARCHAR);
        call.setString(2, "a");
        call.execute();
        assertThat(call.getString(1)).isEqualTo("A");
      }
    }
  }
}
