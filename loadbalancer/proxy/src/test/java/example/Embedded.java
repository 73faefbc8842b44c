package example;

// snippet: complete program
import io.ashlar.loadbalancer.proxy.ProxyConfig;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import java.io.IOException;

class Embedded {
  public static void main(String[] arguments) throws IOException {
    String yaml =
        """
        listen: 127.0.0.1:0
        admin: none
        warmUp: 0s
        routes: [{respond: {body: hello}}]
        """;
    try (ReverseProxy proxy = ReverseProxy.start(ProxyConfig.parse("embedded", yaml))) {
      System.out.println("listening on " + proxy.address());
    }
  }
}
// end
