package io.ashlar.rpc.examples;

// snippet: complete program
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;

class Greetings {
  interface Greeter {
    String greet(String name);
  }

  public static void main(String[] arguments) {
    try (RpcServer server = RpcServer.builder().service(Greeter.class, "hi "::concat).build();
        RpcClient client = RpcClient.builder().address("localhost", server.port()).build()) {
      System.out.println(client.service(Greeter.class).greet("Ann")); // hi Ann
    }
  }
}
// end
