package io.ashlar.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.concurrent.CompletableFuture;

/** A process that acquires a lock, and writes when it is told to, without a further check. */
final class LockHolder {
  private LockHolder() {}

  /** The arguments are the backend, its port and the prefix. */
  public static void main(String[] arguments) throws IOException {
    CoordinationOptions options =
        CoordinationOptions.ofDefaults()
            .withPrefix(arguments[2])
            .withTimeToLive(Clients.SHORT)
            .withTimeout(Clients.LONG);
    DistributedLock lock =
        Backend.valueOf(arguments[0]).open(Integer.parseInt(arguments[1]), options).lock("report");
    DistributedLock.Hold hold = lock.acquire();
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    hold.onLost(() -> lost.complete(true));
    System.out.println("acquired");
    new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
    System.out.println(hold.token()); // the write
    System.out.println("lost=" + lost.join() + " held=" + hold.isHeld());
    hold.close();
    System.out.println("closed");
  }
}
