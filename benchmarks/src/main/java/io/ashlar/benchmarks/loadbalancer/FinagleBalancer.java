package io.ashlar.benchmarks.loadbalancer;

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
import java.util.stream.IntStream;
import scala.jdk.javaapi.CollectionConverters;
import scala.runtime.BoxedUnit;

/**
 * Finagle's power of two choices with peak EWMA. A call acquires a service and closes it again,
 * which is when Finagle records its latency.
 */
final class FinagleBalancer implements MeasuredBalancer {
  private final ServiceFactory<Object, Object> balancer;

  FinagleBalancer(int endpoints) {
    List<EndpointFactory<Object, Object>> all =
        IntStream.range(0, endpoints)
            .<EndpointFactory<Object, Object>>mapToObj(Endpoint::new)
            .toList();
    balancer =
        Balancers.p2cPeakEwma(Duration.fromSeconds(10), Rng.threadLocal())
            .newBalancer(
                Activity.value(CollectionConverters.asScala(all).toIndexedSeq()),
                new NoBrokersAvailableException("measured"),
                Stack.Params$.MODULE$.empty());
  }

  @Override
  public Object choose() {
    Service<Object, Object> service = balancer.apply().poll().get().get();
    Object address = service.apply(this).poll().get().get();
    service.close();
    return address;
  }

  /** An endpoint without a connection, which responds immediately with its address. */
  private static final class Endpoint extends ServiceFactory<Object, Object>
      implements EndpointFactory<Object, Object> {
    private final Address address;
    private final Future<Service<Object, Object>> service;

    Endpoint(int number) {
      address = Address.apply("10.0.0.1", 8000 + number);
      Future<Object> response = Future.value(address);
      service =
          Future.value(
              new Service<Object, Object>() {
                @Override
                public Future<Object> apply(Object request) {
                  return response;
                }
              });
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
}
