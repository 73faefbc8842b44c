package io.ashlar.benchmarks.suites.proxy;

import io.ashlar.benchmarks.harness.load.ExternalServer;
import io.ashlar.benchmarks.harness.load.JvmServer;
import io.ashlar.benchmarks.harness.load.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The measured proxies. All keep their connections to clients and to the server open, add {@code
 * X-Forwarded-For}, and write no access log. Each has its best settings for many small requests.
 */
enum ProxyProgram {
  /** Ours, in a JVM with a small heap. */
  ASHLAR {
    @Override
    Server before(int origin) {
      return new JvmServer(
          AshlarProxy.class.getName(),
          "",
          List.of(
              "-Xmx256m",
              "-XX:+UseSerialGC",
              "-D" + AshlarProxy.ORIGIN + "=" + origin,
              "-D" + AshlarProxy.OPTIONS + "=" + System.getProperty(AshlarProxy.OPTIONS, "")));
    }

    @Override
    Duration warmUp() {
      // The JVM has compiled the code by then.
      return Duration.ofSeconds(10);
    }
  },

  /** nginx with a worker for each processor. */
  NGINX {
    @Override
    String version() {
      return before(0).version("-v");
    }

    @Override
    ExternalServer before(int origin) {
      return new ExternalServer(
          "nginx",
          "nginx",
          (folder, port) -> {
            Files.writeString(folder.resolve("nginx.conf"), nginx(folder, port, origin));
            return List.of("-p", folder.toString(), "-e", "stderr", "-c", "nginx.conf");
          });
    }
  },

  /** HAProxy with a thread for each processor. */
  HAPROXY {
    @Override
    String version() {
      return before(0).version("-v");
    }

    @Override
    ExternalServer before(int origin) {
      return new ExternalServer(
          "haproxy",
          "haproxy",
          (folder, port) -> {
            Path file = folder.resolve("haproxy.cfg");
            Files.writeString(file, haproxy(port, origin));
            return List.of("-db", "-f", file.toString());
          });
    }
  },

  /** Caddy with its defaults and enough idle connections. */
  CADDY {
    @Override
    String version() {
      return before(0).version("version");
    }

    @Override
    ExternalServer before(int origin) {
      return new ExternalServer(
          "caddy",
          "caddy",
          (folder, port) -> {
            Path file = folder.resolve("caddy.json");
            Files.writeString(file, caddy(port, origin));
            return List.of("run", "--config", file.toString());
          });
    }
  };

  /** Returns the proxy of a server on this machine. */
  abstract Server before(int origin);

  /** Returns the installed version, for programs that are not on a class path. */
  String version() {
    return "";
  }

  /** Returns the time until its speed no longer changes. */
  Duration warmUp() {
    return Duration.ofSeconds(2);
  }

  private static String nginx(Path folder, int port, int origin) {
    return """
    daemon off;
    worker_processes auto;
    pid %1$s/nginx.pid;
    error_log stderr warn;
    events { worker_connections 4096; }
    http {
      access_log off;
      client_body_temp_path %1$s/body;
      proxy_temp_path %1$s/proxy;
      fastcgi_temp_path %1$s/fastcgi;
      uwsgi_temp_path %1$s/uwsgi;
      scgi_temp_path %1$s/scgi;
      keepalive_requests 1000000000;
      keepalive_timeout 300s;
      tcp_nodelay on;
      upstream origin {
        server 127.0.0.1:%3$d;
        keepalive 256;
        keepalive_requests 1000000000;
      }
      server {
        listen 127.0.0.1:%2$d reuseport;
        location / {
          proxy_pass http://origin;
          proxy_http_version 1.1;
          proxy_set_header Connection "";
          proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
        }
      }
    }
    """
        .formatted(folder, port, origin);
  }

  private static String haproxy(int port, int origin) {
    return """
    defaults
      mode http
      timeout connect 5s
      timeout client 60s
      timeout server 60s
      http-reuse always
      option forwardfor
    frontend in
      bind 127.0.0.1:%d
      default_backend out
    backend out
      server origin 127.0.0.1:%d
    """
        .formatted(port, origin);
  }

  private static String caddy(int port, int origin) {
    return """
    {"admin": {"disabled": true, "config": {"persist": false}},
     "apps": {"http": {"servers": {"proxy": {
       "listen": ["127.0.0.1:%d"],
       "automatic_https": {"disable": true},
       "routes": [{"handle": [{
         "handler": "reverse_proxy",
         "upstreams": [{"dial": "127.0.0.1:%d"}],
         "transport": {
           "protocol": "http", "compression": false,
           "keep_alive": {"enabled": true, "max_idle_conns_per_host": 256}}}]}]}}}}}
    """
        .formatted(port, origin);
  }
}
