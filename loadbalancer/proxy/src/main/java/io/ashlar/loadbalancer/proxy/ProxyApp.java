package io.ashlar.loadbalancer.proxy;

import io.ashlar.loadbalancer.proxy.config.ConfigOption;
import io.ashlar.loadbalancer.proxy.config.ListenerConfig;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command line of the proxy. */
@Command(
    name = "ashlar-proxy",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Distributes HTTP requests among servers.",
      "",
      "Without options, it starts three servers of its own and a proxy in front of them."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:stopped, or the configuration is valid",
      "1:the configuration is invalid, or an address cannot be used",
      "2:wrong usage"
    })
public final class ProxyApp implements Callable<Integer> {
  private static final int PORT = 8080;
  private static final int ADMIN_PORT = 9900;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Use this configuration, and reload it when it changes or on SIGHUP.")
  private Optional<Path> config = Optional.empty();

  @Option(names = "--check", description = "Only check the configuration.")
  private boolean isCheckOnly;

  @Option(names = "--reference", description = "Print all options of a configuration.")
  private boolean printsReference;

  private final Runnable untilStopped;

  /** Creates the command; picocli sets its options. */
  public ProxyApp() {
    this(ProxyApp::awaitStop);
  }

  /** Creates a command that runs the proxy until {@code untilStopped} returns. */
  ProxyApp(Runnable untilStopped) {
    this.untilStopped = untilStopped;
  }

  /**
   * Runs the command and exits with its code.
   *
   * @param arguments see {@code --help}
   */
  public static void main(String[] arguments) {
    Properties properties = System.getProperties();
    properties.putIfAbsent("org.slf4j.simpleLogger.showDateTime", "true");
    properties.putIfAbsent("org.slf4j.simpleLogger.dateTimeFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    properties.putIfAbsent("org.slf4j.simpleLogger.showShortLogName", "true");
    // Netty logs each frame of a stream that was reset.
    properties.putIfAbsent("org.slf4j.simpleLogger.log.io.netty", "warn");
    // Netty would otherwise record stack traces for a sample of its buffers, to find leaks.
    properties.putIfAbsent("io.netty.leakDetection.level", "disabled");
    // The admin server would otherwise wait indefinitely for the rest of a request.
    properties.putIfAbsent("sun.net.httpserver.maxReqTime", "10");
    // The JVM's defaults of 30 and 10 seconds would override a shorter resolveInterval.
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    if (Security.getProperty("networkaddress.cache.ttl") == null) {
      Security.setProperty("networkaddress.cache.ttl", "1");
    }
    System.exit(new CommandLine(new ProxyApp()).execute(arguments));
  }

  private static void awaitStop() {
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    if (printsReference) {
      out.print(ConfigOption.reference());
      out.flush();
      return 0;
    }
    if (isCheckOnly && config.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--check needs --config");
    }
    try {
      if (config.isEmpty()) {
        return demonstrate(out);
      }
      ProxyConfig proxyConfig = ProxyConfig.load(config.get());
      if (isCheckOnly) {
        out.println(config.get() + " is valid");
        out.flush();
      } else {
        ReverseProxy proxy = ReverseProxy.start(proxyConfig);
        ConfigWatch watch = new ConfigWatch(config.get(), proxy);
        watch.start();
        watch.reloadOnHangUp();
        run(
            proxy,
            proxyConfig.settings.listeners().stream().map(ListenerConfig::usesTls).toList(),
            out);
      }
      return 0;
    } catch (ProxyConfigException | IOException e) {
      spec.commandLine().getErr().println(e.getMessage());
      return 1;
    }
  }

  private int demonstrate(PrintWriter out) throws IOException {
    try (Demonstration servers = new Demonstration()) {
      run(start(servers), List.of(false), out);
      return 0;
    }
  }

  /** Uses any free ports if the usual ones are taken. */
  private static ReverseProxy start(Demonstration servers) throws IOException {
    try {
      return ReverseProxy.start(servers.config(PORT, ADMIN_PORT));
    } catch (IOException e) {
      return ReverseProxy.start(servers.config(0, 0));
    }
  }

  private void run(ReverseProxy proxy, List<Boolean> usesTls, PrintWriter out) {
    Thread shutdownHook = new Thread(proxy::close, "ashlar-proxy-close");
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    for (int index = 0; index < usesTls.size(); index++) {
      out.println("proxy       " + url(usesTls.get(index), proxy.addresses().get(index)));
    }
    proxy.adminAddress().ifPresent(admin -> out.println("admin page  " + url(false, admin)));
    proxy
        .metricsAddress()
        .ifPresent(metrics -> out.println("metrics     " + url(false, metrics) + "metrics"));
    out.println("try         curl " + url(usesTls.get(0), proxy.address()));
    out.flush();
    untilStopped.run();
    Runtime.getRuntime().removeShutdownHook(shutdownHook);
    proxy.close();
  }

  private static String url(boolean usesTls, InetSocketAddress address) {
    String host = address.getAddress().isAnyLocalAddress() ? "127.0.0.1" : address.getHostString();
    return (usesTls ? "https://" : "http://")
        + NetUtil.toSocketAddressString(host, address.getPort())
        + "/";
  }
}
