package io.ashlar.examples.shop.attack;

import io.ashlar.examples.shop.launch.Certificate;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;

/** The command {@code attack}. Its exit code is 0 if all attacks were stopped, and 1 otherwise. */
public final class AttackScript {
  private AttackScript() {}

  /** Attacks the URL in the first argument. For HTTPS, the second names its certificate. */
  public static void main(String[] arguments) {
    if (arguments.length > 2 || (arguments.length > 0 && !arguments[0].matches("https?://\\S+"))) {
      System.err.println("Usage: attack [URL [CERTIFICATE]]; the default is http://localhost:8080");
      System.exit(2);
    }
    URI shop = URI.create(arguments.length > 0 ? arguments[0] : "http://localhost:8080");
    Path certificate =
        arguments.length > 1
            ? Path.of(arguments[1])
            : Path.of(System.getProperty("example.home", "."), "data/split/localhost.crt");
    Visitor visitor = new Visitor(shop, Certificate.client(certificate), reply -> {});
    try {
      visitor.get("/");
    } catch (UncheckedIOException e) {
      System.err.println(
          "No shop responds at " + shop + ". Run examples/shop/start first. " + e.getCause());
      System.exit(1);
    }
    System.exit(run(visitor, System.out) ? 0 : 1);
  }

  /** Prints a line for each attack, and returns whether all were stopped. */
  public static boolean run(Visitor visitor, PrintStream out) {
    Scene scene = new Scene(visitor);
    int stopped = 0;
    for (Attack attack : Attacks.ALL) {
      String result;
      try {
        Attack.Outcome outcome = attack.attempt().run(scene);
        stopped += outcome.succeeded() ? 0 : 1;
        result =
            outcome.succeeded()
                ? "SUCCEEDED  " + outcome.evidence()
                : "stopped by " + attack.defence() + " (" + outcome.evidence() + ")";
      } catch (Exception e) {
        result = "NOT TRIED  " + e;
      }
      out.printf("%-34s %s%n", attack.name(), result);
    }
    out.printf("%s of %s attacks were stopped.%n", stopped, Attacks.ALL.size());
    return stopped == Attacks.ALL.size();
  }
}
