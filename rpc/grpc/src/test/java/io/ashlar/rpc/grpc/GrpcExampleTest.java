package io.ashlar.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.RpcServer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrpcExampleTest {
  record Item(String name, int left) {}

  @RpcName("shop.Stock")
  interface Stock {
    Item take(String name, int count);
  }

  @Test
  void servesAnInterfaceAndExportsItsSchema(@TempDir Path directory) throws IOException {
    Stock stock = (name, count) -> new Item(name, 9 - count);
    int port = 0;

    RpcServer server = RpcServer.builder().service(Stock.class, stock).build();
    GrpcServer grpc = GrpcServer.builder(server).port(port).build();
    grpc.writeProtoFiles(directory); // only for code generators
    server.close();

    assertThat(directory.resolve("shop/services.proto"))
        .content()
        .contains("rpc take(.shop.StockTakeRequest) returns (.shop.Item);");
  }
}
