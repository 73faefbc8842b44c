package io.ashlar.kv.node;

import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.control.MetadataRequests;
import io.ashlar.kv.coordinator.Coordinator;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.link.Neighbor;
import io.ashlar.kv.protocol.Heartbeat;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.bytes.ByteInput;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Passes each event of the channel to the parts that it concerns. Confined to the event loop. */
final class Inbox {
  private final KvSettings settings;
  private final Links links;
  private final Coordinator coordinator;
  private final MetadataRequests requests;
  private final PlannedStop plannedStop;
  private final Topologies topologies;
  private final Role role;
  private final BooleanSupplier isEnded;
  private final Message control = new Message();

  Inbox(
      KvSettings settings,
      Links links,
      Coordinator coordinator,
      MetadataRequests requests,
      PlannedStop plannedStop,
      Topologies topologies,
      Role role,
      BooleanSupplier isEnded) {
    this.settings = settings;
    this.links = links;
    this.coordinator = coordinator;
    this.requests = requests;
    this.plannedStop = plannedStop;
    this.topologies = topologies;
    this.role = role;
    this.isEnded = isEnded;
  }

  void connected(Neighbor neighbor) {
    coordinator.connected();
    role.connected(neighbor);
    plannedStop.onConnected(neighbor);
  }

  void disconnected(Neighbor neighbor) {
    topologies.onDisconnected(neighbor);
    plannedStop.onDisconnected(neighbor);
    coordinator.disconnected(neighbor);
    role.disconnected(neighbor);
  }

  void received(Neighbor from, Lane lane, long epoch, ByteInput batch) {
    if (topologies.ignores(from, lane)) {
      return;
    }
    if (lane == Lane.COORDINATOR) {
      coordinator.receive(from, epoch, batch);
    } else if (lane == Lane.CONTROL) {
      while (!topologies.ignores(from, lane) && control.read(batch)) {
        onControl(from);
      }
    } else {
      role.receive(from, lane, epoch, batch);
    }
  }

  private void onControl(Neighbor from) {
    if (control.type == MessageType.STOP_ACK) {
      plannedStop.onAcknowledged(from);
      return;
    } else if (from.isClient()) {
      Request request = Request.read(control.body());
      if (!request.needsAdministrator()) {
        forward(from, control.call, request);
      }
      return;
    }
    switch (control.type) {
      case HEARTBEAT -> onHeartbeat(from, Heartbeat.read(control.body()));
      case TOPOLOGY -> topologies.onTopology(from, Topology.read(control.body()), role);
      case STOP -> plannedStop.onPeerStopping(from);
      case REQUEST -> role.onRequest(from, control.call, Request.read(control.body()));
      default -> requests.onResponse(control);
    }
  }

  private void onHeartbeat(Neighbor from, Heartbeat heartbeat) {
    Heartbeat last = from.heartbeat();
    from.onHeartbeat(heartbeat, settings.nanos());
    coordinator.onHeartbeat();
    if (!heartbeat.hasSameEffect(last)) {
      requests.tick(settings.nanos());
      role.onHeartbeat();
    }
  }

  /** Passes the request of a client on. The client repeats it if there is no response. */
  void forward(Neighbor client, long call, Request request) {
    CompletableFuture<?> _ =
        requests
            .submit(request, settings.nanos(), TimeUnit.SECONDS.toNanos(1))
            .whenComplete((done, failure) -> {
              if (!isEnded.getAsBoolean() && !(failure instanceof NotEnoughReplicasException)) {
                MetadataRequests.respond(
                    links, client, call, failure == null ? null : failure.getMessage());
              }
            });
  }
}
