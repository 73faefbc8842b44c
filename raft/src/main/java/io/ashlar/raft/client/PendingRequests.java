package io.ashlar.raft.client;

import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.Request;
import io.ashlar.raft.wire.Response;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tracks requests that were sent to other nodes and await a response. Confined to the event loop.
 */
public final class PendingRequests {
  private record Sent(String peer, int bytes, Consumer<Reply> onReply) {}

  /** In the order of their numbers. */
  private final Map<Long, Sent> requests = new LinkedHashMap<>();

  private long lastNumber;
  private long bytes;

  /**
   * Creates an empty table.
   *
   * @param firstNumber where the numbering starts. Use a random value if a peer may still respond
   *     to requests from before a restart
   */
  public PendingRequests(long firstNumber) {
    this.lastNumber = firstNumber;
  }

  /** Returns the message for a new request. */
  public Request add(String peer, Request.Kind kind, byte[] content, Consumer<Reply> onReply) {
    lastNumber++;
    bytes += content.length;
    requests.put(lastNumber, new Sent(peer, content.length, onReply));
    return new Request(lastNumber, kind, content);
  }

  /** Returns the size of all requests. */
  public long bytes() {
    return bytes;
  }

  /** Completes a request. */
  public void complete(String peer, Response response) {
    Sent sent = requests.get(response.number());
    if (sent != null && sent.peer.equals(peer)) {
      requests.remove(response.number());
      bytes -= sent.bytes;
      sent.onReply.accept(response.reply());
    }
  }

  /** Completes the requests to some peers with an unknown outcome. */
  public void abandon(Predicate<String> peers, String reason) {
    List<Sent> lost = new ArrayList<>();
    requests.values().removeIf(sent -> peers.test(sent.peer) && lost.add(sent));
    Reply reply = Reply.of(Reply.Status.UNKNOWN, reason);
    for (Sent sent : lost) {
      bytes -= sent.bytes;
      sent.onReply.accept(reply);
    }
  }
}
