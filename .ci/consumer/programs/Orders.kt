import io.ashlar.network.codec.Default
import io.ashlar.rpc.RpcClient
import io.ashlar.rpc.RpcName
import io.ashlar.rpc.RpcServer

sealed interface Payment

data class Card(val number: String) : Payment

data object Cash : Payment

data class Page<T>(val entries: List<T>, val next: Int? = null)

data class Order(val item: String, val count: Int = 1, val note: String? = null, val payment: Payment = Cash)

@RpcName("orders")
interface Orders {
  fun echo(page: Page<Order>): Page<Order>

  fun count(order: NewOrder): Int
}

data class NewOrder(val item: String, @Default("6") val count: Int)

data class OldOrder(val item: String)

@RpcName("orders")
interface OldOrders {
  fun count(order: OldOrder): Int
}

fun main() {
  val handler =
    object : Orders {
      override fun echo(page: Page<Order>) = page

      override fun count(order: NewOrder) = order.count
    }
  RpcServer.builder().service(Orders::class.java, handler).build().use { server ->
    RpcClient.builder().address("localhost", server.port()).build().use { client ->
      val page = Page(listOf(Order("tea"), Order("nut", 2, "gift", Card("4711"))), 3)
      val received = client.service(Orders::class.java).echo(page)

      check(received == page && received.entries[0].payment === Cash)
      check(client.service(OldOrders::class.java).count(OldOrder("egg")) == 6)
    }
  }
}
