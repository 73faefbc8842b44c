import io.ashlar.cache.Cache
import io.ashlar.storage.log.StorageCodec
import io.ashlar.storage.lsm.LsmStore
import java.nio.file.Files

@JvmRecord data class Visit(val page: String, val day: Int)

// Kotlin rejects these lambdas, whose parameters are nullable, unless JSpecify is on the class path.
fun main() {
  val names: Cache<Int, String> = Cache.builder().maximumSize(10).build { id: Int -> "user $id" }
  check(names.get(1)?.let { it.length } == 6)

  val folder = Files.createTempDirectory("visits")
  LsmStore.open(folder).use { store ->
    val counts = store.typed("counts", StorageCodec.recordKeys(Visit::class.java), StorageCodec.longs())
    counts.update(Visit("home", 1)) { count -> (count ?: 0) + 1 }
    check(counts.get(Visit("home", 1))?.let { it == 1L } == true)
  }
  folder.toFile().deleteRecursively()
}
