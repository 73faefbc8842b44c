package io.ashlar.raft.engine;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Channel;
import io.ashlar.network.peer.ClusterView;
import io.ashlar.network.peer.PeerHandler;
import io.ashlar.network.peer.PeerId;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.wire.Announcement;
import io.ashlar.raft.wire.EngineMessage;
import io.ashlar.raft.wire.MessageFormat;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.Response;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The channels of clients outside the group. Confined to the event loop. */
final class ClientServer {
  /** The maximum size of all clients' in-flight requests, including their overhead. */
  private static final long MAX_OPEN_BYTES = RaftSettings.bufferBytes();

  /** The estimated heap size of an in-flight request, excluding its bytes. */
  private static final int OVERHEAD_BYTES = 256;

  /**
   * A client with more unsent bytes gets an error instead of each result, so that its send queue
   * does not grow until the connection is closed.
   */
  private static final long MAX_UNSENT_BYTES = 2 << 20;

  /** The position in {@link #handlers} of the channel that all clients may use. */
  private static final int CLIENT_HANDLER = 0;

  private final Peers peers;
  private final Requests requests;
  private final Runnable onRead;
  private final List<Handler> handlers =
      List.of(new Handler(/* isAdmin= */ false), new Handler(/* isAdmin= */ true));
  private final Set<String> clients = new TreeSet<>();
  private Announcement announced =
      new Announcement(/* term= */ 0, /* leader= */ "", /* summary= */ "", /* clusterId= */ 0);
  private long openBytes;

  ClientServer(Peers peers, Requests requests, Runnable onRead) {
    this.peers = peers;
    this.requests = requests;
    this.onRead = onRead;
  }

  void open() {
    for (Handler handler : handlers) {
      handler.channel =
          handler.isAdmin
              ? peers.register(Announcement.ADMIN_CHANNEL, Audience.ADMINISTRATORS, handler)
              : peers.register(Announcement.CLIENT_CHANNEL, Audience.CLIENTS, handler);
    }
  }

  /** Sends this member's view to all clients, if it has changed. */
  void announce(Announcement next) {
    if (!next.equals(announced)) {
      announced = next;
      clients.forEach(client -> handlers.get(CLIENT_HANDLER).send(client, next));
    }
  }

  /** Tells clients the id and the members of the group. */
  void advertise(Membership membership, long index) {
    Map<String, String> addresses = new HashMap<>();
    membership.members().forEach(member -> addresses.put(member.name(), member.address()));
    peers.advertise(
        Announcement.SERVICE, new ClusterView(membership.clusterId(), index, addresses));
  }

  void close() {
    for (Handler handler : handlers) {
      if (handler.channel != null) {
        handler.channel.close();
      }
    }
  }

  private final class Handler implements PeerHandler {
    final boolean isAdmin;
    @Nullable Channel channel;

    Handler(boolean isAdmin) {
      this.isAdmin = isAdmin;
    }

    void send(String client, EngineMessage message) {
      peers.send(client, Objects.requireNonNull(channel), ByteBuffer.wrap(message.toBytes()));
    }

    @Override
    public void onConnected(PeerId peer) {
      if (!isAdmin && peer.isClient()) {
        clients.add(peer.name());
        send(peer.name(), announced);
        peers.flush();
      }
    }

    @Override
    public void onMessage(PeerId peer, ByteBuffer message) {
      if (!(MessageFormat.decodeOther(message) instanceof Request request)
          || request.type() == Request.Kind.COMMAND
          || request.type().isAdministrative() != isAdmin) {
        throw new CodecException("this channel does not accept the message");
      }
      long size = (long) request.bytes().length + OVERHEAD_BYTES;
      if (openBytes + size > MAX_OPEN_BYTES || (request.type().isQuery() && isSlow(peer.name()))) {
        respond(
            peer.name(),
            request,
            Reply.of(Reply.Status.BUSY, "too many client requests are in flight"));
        return;
      }
      openBytes += size;
      requests.serve(
          request.type(),
          request.bytes(),
          /* mayForward= */ true,
          reply -> {
            openBytes -= size;
            respond(peer.name(), request, reply);
          });
    }

    private boolean isSlow(String client) {
      return peers.unsentBytes(client, Objects.requireNonNull(channel)) > MAX_UNSENT_BYTES;
    }

    private void respond(String client, Request request, Reply reply) {
      Reply sent =
          isSlow(client)
              ? Reply.of(Reply.Status.UNKNOWN, "the client reads too slowly")
              : reply.limitedTo(Request.MAX_CLIENT_BYTES, request.type());
      send(client, new Response(request.number(), sent));
    }

    @Override
    public void onReadComplete() {
      onRead.run();
    }

    @Override
    public void onDisconnected(PeerId peer) {
      if (!isAdmin) {
        clients.remove(peer.name());
      }
    }
  }
}
