package io.ashlar.resilience.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.LaunchingConnector;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.MethodEntryEvent;
import com.sun.jdi.event.VMDisconnectEvent;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.EventRequest;
import com.sun.jdi.request.MethodEntryRequest;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.retry.Retry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the methods of this module that a call through a pipeline enters: a person who steps
 * through it with a debugger passes as many. They are counted in another JVM, with the interface
 * that debuggers use.
 */
@Tag("ci")
class EnteredMethodsTest {
  /** The program that is observed. */
  static final class Program {
    private Program() {}

    /** Loaded just before the observed call. */
    static final class Begin {}

    public static void main(String[] arguments) {
      Pipeline pipeline =
          Pipeline.builder()
              .retry(Retry.ofDefaults("stock"))
              .breaker(CircuitBreaker.ofDefaults("stock"))
              .bulkhead(Bulkhead.builder(20).build())
              .build();
      Call<Integer, RuntimeException> call = () -> 7;
      pipeline.call(call); // loads classes
      Objects.requireNonNull(new Begin());
      pipeline.call(call);
    }
  }

  @Test
  void retryBreakerAndBulkheadEnterFewerThan35Methods() throws Exception {
    VirtualMachine machine = launch();
    List<String> entered = new ArrayList<>();
    try {
      ClassPrepareRequest begin = machine.eventRequestManager().createClassPrepareRequest();
      begin.addClassFilter(Program.Begin.class.getName());
      begin.enable();
      MethodEntryRequest entries = machine.eventRequestManager().createMethodEntryRequest();
      entries.addClassFilter("io.ashlar.resilience.*");
      entries.addClassExclusionFilter(EnteredMethodsTest.class.getName() + "*");
      entries.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD); // so that methods have names
      machine.resume();
      boolean ended = false;
      while (!ended) {
        EventSet events = machine.eventQueue().remove();
        for (Event event : events) {
          ended |= event instanceof VMDisconnectEvent;
          if (event instanceof ClassPrepareEvent) {
            entries.enable();
          } else if (event instanceof MethodEntryEvent entry) {
            entered.add(entry.method().declaringType().name() + "." + entry.method().name());
          }
        }
        if (!ended) {
          events.resume();
        }
      }
    } finally {
      machine.process().destroy();
    }

    assertThat(entered).hasSizeBetween(10, 34);
  }

  private static VirtualMachine launch() throws Exception {
    LaunchingConnector connector = Bootstrap.virtualMachineManager().defaultConnector();
    Map<String, Connector.Argument> arguments = connector.defaultArguments();
    arguments.get("main").setValue(Program.class.getName());
    arguments.get("options").setValue("-cp \"" + System.getProperty("java.class.path") + "\"");
    return connector.launch(arguments);
  }
}
