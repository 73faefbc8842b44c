import io.ashlar.resilience.breaker.CircuitBreaker
import io.ashlar.resilience.kotlin.invoke
import io.ashlar.resilience.retry.Retry
import java.io.IOException

fun main() {
  val retry = Retry.ofDefaults("stock")
  val breaker = CircuitBreaker.ofDefaults("stock")
  var attempts = 0

  val left: Int = retry { breaker { if (++attempts < 2) throw IOException() else 7 } }
  val nothing: String? = retry { null }

  check(left == 7 && attempts == 2 && nothing == null)
}
