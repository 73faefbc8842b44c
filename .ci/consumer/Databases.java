import io.ashlar.testkit.postgres.PostgresServer;
import java.io.BufferedReader;
import java.io.InputStreamReader;

/** Creates a PostgreSQL database for each line of input, and prints its JDBC URL. */
class Databases {
  public static void main(String[] arguments) {
    new BufferedReader(new InputStreamReader(System.in))
        .lines()
        .forEach(line -> System.out.println(PostgresServer.shared().createDatabase()));
  }
}
