package io.ashlar.examples.redis;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.TcpTransport;
import io.ashlar.storage.log.StorageException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server. One thread parses, executes and replies, so every command is atomic without locks.
 */
final class Server implements Node {
  private static final Logger LOG = LoggerFactory.getLogger(Server.class);

  private static final long MAX_INCOMPLETE_BYTES = Runtime.getRuntime().maxMemory() / 16;

  /**
   * A request up to this size is served even while larger ones exceed {@link
   * #MAX_INCOMPLETE_BYTES}.
   */
  private static final int SMALL_REQUEST_BYTES = 64 << 10;

  private final TcpTransport transport =
      TcpTransport.builder().name("redis").maxUnsentBytes(Replies.MAX_BYTES).build();
  private final ScheduledExecutorService syncer = Executors.newSingleThreadScheduledExecutor();
  private final Database database;

  /** The sessions whose replies wait for the next fsync. Confined to the event loop. */
  private final Set<Session> waiting = new LinkedHashSet<>();

  /** The bytes of the incomplete requests of all sessions. Confined to the event loop. */
  private long allIncompleteBytes;

  Server(Settings settings) {
    database = new Database(settings, settings.directory(), InstantSource.system());
    // Only on loopback, because there is no authentication.
    transport.listen(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), settings.port(6379)), Session::new);
    Object unused =
        transport.executor().scheduleWithFixedDelay(database::tick, 0, 100, TimeUnit.MILLISECONDS);
    unused = syncer.scheduleAtFixedRate(this::sync, 1, 1, TimeUnit.SECONDS);
  }

  private boolean sync() {
    try {
      database.sync();
      return true;
    } catch (StorageException e) {
      LOG.error("fsync failed; no write is accepted until a restart: {}", e.toString());
      return false;
    }
  }

  /** Group commit: one fsync serves all connections that this iteration of the loop has read. */
  private void syncAndReply() {
    boolean isDurable = sync();
    for (Session session : List.copyOf(waiting)) {
      if (isDurable) {
        session.reply();
      } else {
        session.connection.reset();
      }
    }
    waiting.clear();
  }

  @Override
  public void close() {
    transport.close();
    syncer.shutdown();
    database.close();
  }

  /**
   * One client. The replies to all commands of one socket read are sent in one write, which makes
   * pipelining fast.
   */
  private final class Session implements ConnectionHandler {
    private final Connection connection;
    private final RequestParser parser = new RequestParser();
    private final Replies replies = new Replies();
    private long incompleteBytes;
    private boolean isEnding;

    Session(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void onRead(ByteBuffer bytes) {
      try {
        byte[][] args;
        while (!isEnding && !replies.isOverflowing() && (args = parser.next(bytes)) != null) {
          run(args);
        }
        setIncomplete(parser.heldBytes() + bytes.remaining());
        if (allIncompleteBytes > MAX_INCOMPLETE_BYTES
            && incompleteBytes > SMALL_REQUEST_BYTES
            && !isEnding) {
          throw new RedisError("OOM too many large requests at once; try again");
        }
      } catch (RedisError fatal) {
        replies.error(requireNonNull(fatal.getMessage()));
        isEnding = true;
      }
    }

    private void setIncomplete(long bytes) {
      allIncompleteBytes += bytes - incompleteBytes;
      incompleteBytes = bytes;
    }

    private void run(byte[][] args) {
      // The names below have four or five letters, so no other name needs to be converted.
      switch (args[0].length == 4 || args[0].length == 5 ? Text.lowerCase(args[0]) : "") {
        case "quit" -> {
          replies.status("OK");
          isEnding = true;
        }
        // A web page could otherwise make a browser send commands in the body of a request.
        case "post", "host:" -> isEnding = true;
        default -> database.run(args, replies);
      }
    }

    @Override
    public void onReadComplete() {
      if (!database.mustSync()) {
        reply();
      } else if (waiting.add(this) && waiting.size() == 1) {
        // The first waiting session schedules the fsync for all.
        connection.executor().execute(Server.this::syncAndReply);
      }
    }

    private void reply() {
      if (connection.isOpen() && (replies.isOverflowing() || !connection.isWritable())) {
        LOG.warn(
            "{} is disconnected: its unread replies exceed {} bytes",
            connection,
            Replies.MAX_BYTES);
        connection.reset();
        return;
      }
      replies.sendTo(connection);
      if (isEnding) {
        connection.close();
      }
    }

    @Override
    public void onClosed(@Nullable IOException cause) {
      setIncomplete(0);
    }
  }
}
