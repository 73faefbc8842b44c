package io.ashlar.benchmarks.proxy;

import io.ashlar.testkit.os.JvmEnvironment;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A proxy and the nginx behind it, each in its own process. Closing stops both. */
final class Site implements AutoCloseable {
  private final int originPort = FreePorts.next();
  private final int plainPort = FreePorts.next();
  private final int tlsPort = FreePorts.next();
  private final Path folder = Files.createTempDirectory("benchmark-site-");
  private final List<Process> processes = new ArrayList<>();

  Site() throws IOException {}

  /** Starts the server and the proxy, and returns the proxy's process. */
  Process start(String library) throws IOException, InterruptedException {
    Path certificate = folder.resolve("localhost.crt");
    Path key = folder.resolve("localhost.key");
    List<String> openssl =
        new ArrayList<>(List.of(Programs.find("openssl"), "req", "-x509", "-nodes"));
    openssl.addAll(
        List.of("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-subj", "/CN=localhost"));
    openssl.addAll(List.of("-out", certificate.toString(), "-keyout", key.toString()));
    Programs.run(openssl);

    listen(origin(), originPort);
    return listen(
        switch (library) {
          case "ashlar" -> ashlarProxy(certificate, key);
          case "nginx" -> nginxProxy(certificate, key);
          default -> throw new IllegalArgumentException("unknown library: " + library);
        },
        tlsPort);
  }

  String plainUrl() {
    return "http://127.0.0.1:" + plainPort;
  }

  String tlsUrl() {
    return "https://127.0.0.1:" + tlsPort;
  }

  /** The server responds from memory: with 16 KiB for /page, and otherwise with 13 bytes. */
  private List<String> origin() throws IOException {
    return nginx(
        "origin",
        "1",
        """
        server {
          listen 127.0.0.1:%s backlog=1024;
          location / { return 200 "Hello, world!"; }
          location /page { set $part "%s"; return 200 "%s"; }
        }
        """
            .formatted(originPort, "x".repeat(2048), "$part".repeat(8)));
  }

  /** The proxy has its default settings, and the JVM options of its README. */
  private List<String> ashlarProxy(Path certificate, Path key) throws IOException {
    String configuration =
        """
        listen:
          - 127.0.0.1:%s
          - {address: "127.0.0.1:%s", certificates: [{certificate: "%s", key: "%s"}]}
        admin: 127.0.0.1:0
        clusters: {origin: {endpoints: ["127.0.0.1:%s"]}}
        routes: [{cluster: origin}]
        """
            .formatted(plainPort, tlsPort, certificate, key, originPort);
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:+UseSerialGC",
        "-Xms16m",
        "-Xmn8m",
        "-Xmx256m",
        "-XX:TrimNativeHeapInterval=5000",
        "--enable-native-access=ALL-UNNAMED",
        "-cp",
        System.getProperty("java.class.path"),
        "io.ashlar.loadbalancer.proxy.ProxyApp",
        "--config",
        Files.writeString(folder.resolve("proxy.yaml"), configuration).toString());
  }

  /** nginx has a worker for each core, and persistent connections on both sides. */
  private List<String> nginxProxy(Path certificate, Path key) throws IOException {
    return nginx(
        "proxy",
        "auto",
        """
        upstream origin { server 127.0.0.1:%s; keepalive 256; keepalive_requests 1000000000; }
        server {
          listen 127.0.0.1:%s reuseport;
          listen 127.0.0.1:%s reuseport ssl;
          ssl_protocols TLSv1.3;
          ssl_certificate "%s";
          ssl_certificate_key "%s";
          location / {
            proxy_pass http://origin;
            proxy_http_version 1.1;
            proxy_set_header Connection "";
            proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
          }
        }
        """
            .formatted(originPort, plainPort, tlsPort, certificate, key));
  }

  private List<String> nginx(String name, String workers, String servers) throws IOException {
    String configuration =
        """
        daemon off;
        worker_processes %s;
        pid %s.pid;
        events { worker_connections 4096; }
        http {
          access_log off;
          client_body_temp_path body;
          proxy_temp_path proxy;
          fastcgi_temp_path fastcgi;
          uwsgi_temp_path uwsgi;
          scgi_temp_path scgi;
          keepalive_requests 1000000000;
          keepalive_timeout 300s;
          %s
        }
        """
            .formatted(workers, name, servers);
    Path file = Files.writeString(folder.resolve(name + ".conf"), configuration);
    return List.of(
        Programs.find("nginx"), "-p", folder.toString(), "-e", "stderr", "-c", file.toString());
  }

  /** Starts a server, and waits for up to 30 seconds until it accepts connections. */
  private Process listen(List<String> command, int port) throws IOException, InterruptedException {
    Path log = folder.resolve(port + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    JvmEnvironment.removeConflictingCollector(builder);
    Process server = builder.start();
    processes.add(server);
    for (int i = 0; i < 600 && !server.waitFor(50, TimeUnit.MILLISECONDS); i++) {
      try {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
        return server;
      } catch (ConnectException expected) {
        // It is still starting.
      }
    }
    throw new IOException(
        command.get(0) + " does not listen on port " + port + ":\n" + Files.readString(log));
  }

  @Override
  public void close() throws IOException {
    processes.forEach(Process::destroy);
    processes.forEach(process -> process.onExit().join());
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
