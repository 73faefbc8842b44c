package io.ashlar.benchmarks.suites.shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.benchmarks.harness.Session;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A shop that {@code examples/shop/start} runs, controlled through its console. */
final class ShopProcess {
  /** All load comes from one address and few customers, so these limits would be measured. */
  private static final List<String> WITHOUT_CLIENT_LIMITS =
      List.of(
          "--shop.limits.address.permits=1000000",
          "--shop.limits.address.burst=1000000",
          "--shop.notifications.limit.burst=1000000");

  private final Path data;
  private final Process launcher;
  private final BufferedReader output;
  private final Lines lines;
  private final List<String> tokens;

  ShopProcess(Session session, boolean isSplit, int customers) throws IOException {
    data = session.scratch().resolve("shop").toAbsolutePath();
    deleteData();
    Path start =
        session.libraries().toAbsolutePath().resolve("../../../examples/shop/start").normalize();
    ProcessBuilder builder = new ProcessBuilder(start.toString(), "--port=0", "--data=" + data);
    builder.command().addAll(WITHOUT_CLIENT_LIMITS);
    builder.command().addAll(isSplit ? List.of("--split") : List.of());
    builder.environment().put("JAVA_HOME", session.jdk().toString());
    launcher = builder.redirectErrorStream(true).start();
    output = launcher.inputReader(UTF_8);
    int port = URI.create(await("The shop:").strip()).getPort();
    lines =
        new Lines(
            isSplit ? trusting(data.resolve("split/localhost.crt")) : SocketFactory.getDefault(),
            port);
    command("tokens " + customers + " " + data.resolve("tokens"));
    await("written");
    tokens = Files.readAllLines(data.resolve("tokens"));
  }

  /** Returns the rest of the next line with a prefix. */
  private String await(String prefix) throws IOException {
    StringBuilder seen = new StringBuilder();
    for (String line = output.readLine();
        line != null && !line.startsWith("failed");
        line = output.readLine()) {
      if (line.startsWith(prefix)) {
        return line.substring(prefix.length());
      }
      seen.append('\n').append(line);
    }
    throw new IOException("the launcher has failed:" + seen);
  }

  private void command(String line) throws IOException {
    launcher.getOutputStream().write((line + "\n").getBytes(UTF_8));
    launcher.getOutputStream().flush();
  }

  private static SocketFactory trusting(Path certificate) throws IOException {
    try (InputStream pem = Files.newInputStream(certificate)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      store.setCertificateEntry(
          "shop", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  Lines lines() {
    return lines;
  }

  /** Returns the header with the token of a customer, or of the administrator for -1. */
  String credentials(int customer) {
    return "Authorization: Bearer " + tokens.get(customer + 1) + "\r\n";
  }

  String administer(String method, String path, String json) throws IOException {
    Lines.Reply reply = lines.call(Lines.request(method, path, credentials(-1), json));
    if (reply.status() / 100 != 2) {
      throw new IOException(method + " " + path + ": " + reply);
    }
    return reply.body();
  }

  long createProduct() throws IOException {
    String product =
        "{\"name\":\"Phone\",\"description\":\"\",\"category\":\"phones\",\"priceCents\":100,\"stock\":10000000}";
    return new ObjectMapper()
        .readTree(administer("POST", "/api/v1/products", product))
        .get("id")
        .asLong();
  }

  /** Returns the proportional set size of all services and servers, without the launcher. */
  double mebibytes() {
    return launcher.descendants().mapToLong(ShopProcess::kibibytes).sum() / 1024.0;
  }

  private static long kibibytes(ProcessHandle process) {
    try (Stream<String> rollup = Files.lines(Path.of("/proc/" + process.pid() + "/smaps_rollup"))) {
      return rollup
          .filter(line -> line.startsWith("Pss:"))
          .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
          .sum();
    } catch (IOException | UncheckedIOException ended) {
      return 0;
    }
  }

  void close() throws IOException, InterruptedException {
    command("quit");
    if (!launcher.waitFor(2, TimeUnit.MINUTES)) {
      launcher.destroyForcibly();
    }
    deleteData();
  }

  private void deleteData() throws IOException {
    if (Files.exists(data)) {
      try (Stream<Path> files = Files.walk(data)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
