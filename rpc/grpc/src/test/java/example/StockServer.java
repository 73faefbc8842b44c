package example;

// snippet: complete program
import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.grpc.GrpcServer;
import java.io.IOException;

class StockServer {
  record Item(String name, int left) {}

  @RpcName("shop.Stock")
  interface Stock {
    Item take(String name, int count);
  }

  public static void main(String[] arguments) throws IOException {
    int port = Integer.parseInt(arguments[0]);
    Stock stock = (name, count) -> new Item(name, 9 - count);
    try (RpcServer server = RpcServer.builder().service(Stock.class, stock).build();
        GrpcServer grpc = GrpcServer.builder(server).port(port).build()) {
      System.out.println("Serving gRPC on port " + grpc.port() + ". Press Enter to stop.");
      System.in.read();
    }
  }
}
// end
