package io.ashlar.conventions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import ch.qos.logback.classic.Level;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests the meter life cycle that all binders share. If several objects have the same name, the
 * meters report the one that was bound last. Replacing the meters of an open object logs one
 * warning, and closing an object removes only its own meters.
 */
@Isolated("SLF4J hands out a substitute logger while another thread initializes it")
public abstract class MeterBinderContract {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final List<AutoCloseable> owners = new ArrayList<>();
  private LogCapture log;

  protected MeterBinderContract() {}

  /** Creates an object, with the same name on every call, binds its meters, and returns it. */
  protected abstract AutoCloseable bindNew(MeterRegistry registry) throws Exception;

  /** Returns false if the measured object is never closed, so that its meters remain. */
  protected boolean removesMetersOnClose() {
    return true;
  }

  @BeforeEach
  final void captureLog() {
    // Applications add such tags, so a binder cannot find its meters by comparing all tags.
    registry.config().commonTags("application", "shop");
    log = LogCapture.of("io.ashlar").level(Level.WARN);
  }

  @AfterEach
  final void closeOwners() throws Exception {
    log.close();
    for (AutoCloseable owner : owners) {
      owner.close();
    }
  }

  @Test
  public final void latestOwnerOfANameKeepsItsMetersUntilItIsClosed() throws Exception {
    AutoCloseable first = bind();
    List<Meter> replaced = registry.getMeters();
    assertFalse(replaced.isEmpty(), "the binder has registered no meter");
    assertEquals(0, warnings(), "warnings about an unused name");

    AutoCloseable second = bind();
    List<Meter> current = registry.getMeters();
    assertEquals(0, countRegistered(replaced), "meters that still read the first owner");
    assertEquals(replaced.size(), current.size(), "meters of the second owner");
    assertEquals(1, warnings(), "warnings about the replacement");

    first.close();
    assertEquals(current.size(), countRegistered(current), "meters after closing the first owner");

    if (removesMetersOnClose()) {
      second.close();
      assertEquals(List.of(), registry.getMeters(), "meters after closing both owners");

      bind();
      assertEquals(1, warnings(), "warnings after reusing the name of a closed owner");
    }
  }

  private AutoCloseable bind() throws Exception {
    AutoCloseable owner = bindNew(registry);
    owners.add(owner);
    return owner;
  }

  @SuppressWarnings("ReferenceEquality") // a meter is equal to its replacement
  private long countRegistered(List<Meter> meters) {
    return registry.getMeters().stream()
        .filter(registered -> meters.stream().anyMatch(meter -> meter == registered))
        .count();
  }

  private long warnings() {
    return log.events().stream()
        .filter(line -> line.getLevel().equals(Level.WARN))
        .filter(line -> line.getFormattedMessage().contains("replaces the meter"))
        .count();
  }
}
