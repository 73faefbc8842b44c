package io.ashlar.capacity.cli;

import io.ashlar.capacity.Money;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.cost.Machine;
import io.ashlar.capacity.cost.ScaleComparison;
import io.ashlar.capacity.cost.ScaleComparison.Choice;
import io.ashlar.capacity.expression.Dimension;
import io.ashlar.capacity.expression.Expression.Literal;
import io.ashlar.capacity.reliability.Availability;
import io.ashlar.capacity.text.NumberFormatter;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.Currency;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares scaling up with scaling out. */
@Command(
    name = "scale",
    mixinStandardHelpOptions = true,
    description = {
      "Compares one larger machine with several smaller ones: throughput, cost and downtime.",
      "A machine is its limit and its price, as in --large 12000/s@2.10USD/h."
    })
final class ScaleCommand implements Runnable {
  private static final Duration MONTH = Duration.ofHours((long) QuantityOption.HOURS_OF_MONTH);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--load", required = true, paramLabel = "RATE", description = "Load at the peak.")
  private String load = "";

  @Option(
      names = "--large",
      required = true,
      paramLabel = "MACHINE",
      description = "A machine that carries the load alone.")
  private String large = "";

  @Option(
      names = "--small",
      required = true,
      paramLabel = "MACHINE",
      description = "A machine of which several are needed.")
  private String small = "";

  @Option(
      names = "--contention",
      paramLabel = "PERCENT",
      description = "Work that the small machines cannot do side by side; see `usl`.",
      defaultValue = "0")
  private double contention;

  @Option(
      names = "--spares",
      paramLabel = "N",
      description = "Small machines beyond those needed (default: ${DEFAULT-VALUE}).",
      defaultValue = "1")
  private int spares = 1;

  @Option(
      names = "--each",
      paramLabel = "PERCENT",
      description = "Availability of one machine (default: ${DEFAULT-VALUE}).",
      defaultValue = "99.9")
  private double each = 99.9;

  @Option(
      names = "--zone",
      paramLabel = "PERCENT",
      description = "Availability of what all machines share (default: ${DEFAULT-VALUE}).",
      defaultValue = "99.99")
  private double zone = 99.99;

  @Override
  public void run() {
    ScaleComparison comparison =
        ScaleComparison.of(
            Rate.perSecond(
                QuantityOption.parse(spec.commandLine(), "--load", load, Dimension.RATE)),
            machine("--large", large),
            machine("--small", small),
            new ScaleComparison.ScaleOutOptions(
                contention / 100, spares, Availability.ofPercent(zone)));
    PrintWriter out = spec.commandLine().getOut();
    Choice up = comparison.up();
    Choice wide = comparison.out();
    row(out, "", "one large", wide.machines() + " small");
    row(out, "throughput", up, wide, choice -> choice.throughput().toString());
    row(out, "cost a month", up, wide, choice -> choice.monthly().toString());
    row(out, "availability", up, wide, choice -> choice.availability().toString());
    row(out, "downtime a month", up, wide, ScaleCommand::downtime);
    out.println(
        comparison
            .breakEven()
            .map(rate -> "The small machines cost no more up to a load of " + rate + ".")
            .orElse("The large machine is cheaper at any load."));
    if (contention > 0) {
      out.println(
          "This is Amdahl's law. If `usl` finds a peak, more machines than that do not help.");
    }
    out.println("A month has " + NumberFormatter.number(QuantityOption.HOURS_OF_MONTH) + " hours.");
    out.flush();
  }

  private static String downtime(Choice choice) {
    return NumberFormatter.seconds(choice.availability().downtime(MONTH).toNanos() / 1e9);
  }

  private static void row(
      PrintWriter out, String title, Choice up, Choice wide, Function<Choice, String> figure) {
    row(out, title, figure.apply(up), figure.apply(wide));
  }

  private static void row(PrintWriter out, String title, String left, String right) {
    out.printf(Locale.ROOT, "%-18s %14s %14s%n", title, left, right);
  }

  /** Reads {@code 12000/s@2.10USD/h}. */
  private Machine machine(String option, String text) {
    int at = text.indexOf('@');
    if (at < 0) {
      throw new ParameterException(
          spec.commandLine(),
          option + "=" + text + " must be a limit and a price, such as 12000/s@2.10USD/h");
    }
    String limit = text.substring(0, at).strip();
    Literal price =
        QuantityOption.literal(spec.commandLine(), option, text.substring(at + 1).strip());
    String currency = price.unit().dimension().currency();
    if (currency.isEmpty()
        || !price.unit().dimension().times(Dimension.TIME).equals(Dimension.measure(currency))) {
      throw new ParameterException(
          spec.commandLine(),
          option + "=" + text + ": the price must be money for a time, such as 2.10 USD/h");
    }
    // Without the rounding errors of the conversion, so that a multiple of a price stays one.
    BigDecimal monthly =
        BigDecimal.valueOf(price.value() * MONTH.toSeconds()).round(new MathContext(12));
    return new Machine(
        Rate.perSecond(QuantityOption.parse(spec.commandLine(), option, limit, Dimension.RATE)),
        new Money(monthly, Currency.getInstance(currency)),
        Availability.ofPercent(each));
  }
}
