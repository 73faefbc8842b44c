package io.ashlar.benchmarks.suites.loadbalancer;

import com.twitter.finagle.Address;
import com.twitter.finagle.ClientConnection;
import com.twitter.finagle.NoBrokersAvailableException;
import com.twitter.finagle.Service;
import com.twitter.finagle.ServiceFactory;
import com.twitter.finagle.Stack;
import com.twitter.finagle.Status;
import com.twitter.finagle.loadbalancer.Balancers;
import com.twitter.finagle.loadbalancer.EndpointFactory;
import com.twitter.finagle.util.Rng;
import com.twitter.util.Activity;
import com.twitter.util.Duration;
import com.twitter.util.Future;
import com.twitter.util.Time;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/**
 * Finagle's power of two choices with Peak-EWMA. A call acquires a service and closes it again.
 * This is when Finagle counts it and measures its duration. There is no connection behind it.
 */
public final class FinaglePeakEwma implements Balancing {
  private static final int DECAY_SECONDS = 10;

  /** A service that returns itself, which identifies its endpoint. */
  private static final class Where extends Service<Object, Object> {
    private final Future<Object> response = Future.value(this);

    @Override
    public Future<Object> apply(Object request) {
      return response;
    }
  }

  private static final class Endpoint extends ServiceFactory<Object, Object>
      implements EndpointFactory<Object, Object> {
    private final Address address;
    private final Future<Service<Object, Object>> service = Future.value(new Where());

    Endpoint(int number) {
      this.address = Address.apply("10.0.0." + number, 8080);
    }

    @Override
    public Address address() {
      return address;
    }

    @Override
    public double weight() {
      return 1;
    }

    @Override
    public void remake() {}

    @Override
    public Future<Service<Object, Object>> apply(ClientConnection connection) {
      return service;
    }

    @Override
    public Future<BoxedUnit> close(Time deadline) {
      return Future.Done();
    }

    @Override
    public Status status() {
      return Status.Open$.MODULE$;
    }
  }

  @Override
  public Supplier<Object> among(int endpoints) {
    List<EndpointFactory<Object, Object>> all =
        IntStream.range(0, endpoints)
            .<EndpointFactory<Object, Object>>mapToObj(Endpoint::new)
            .toList();
    ServiceFactory<Object, Object> balancer =
        Balancers.p2cPeakEwma(Duration.fromSeconds(DECAY_SECONDS), Rng.threadLocal())
            .newBalancer(
                Activity.value(CollectionConverters.asScala(all).toIndexedSeq()),
                new NoBrokersAvailableException("none"),
                Stack.Params$.MODULE$.empty());
    return () -> {
      Service<Object, Object> service = balancer.apply().poll().get().get();
      Object where = service.apply(this).poll().get().get();
      service.close();
      return where;
    };
  }
}
