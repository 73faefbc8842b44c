package io.ashlar.benchmarks.rpc;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;

/** A self-signed certificate of the loopback address with its key, in a temporary key store. */
record Identity(Path file) {
  private static final String PASSWORD = "benchmark";

  /** Creates the key store, which is deleted when this process ends. */
  static Identity create() throws IOException, InterruptedException {
    File folder = Files.createTempDirectory("identity").toFile();
    File file = new File(folder, "identity.p12");
    List.of(folder, file).forEach(File::deleteOnExit);
    String host = EchoProtocol.HOST.getHostAddress();
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=benchmark",
                "-ext",
                "san=ip:" + host,
                "-storepass",
                PASSWORD,
                "-keystore",
                file.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool could not create " + file);
    }
    return new Identity(file.toPath());
  }

  char[] password() {
    return PASSWORD.toCharArray();
  }

  KeyStore load() throws IOException {
    try {
      return KeyStore.getInstance(file.toFile(), password());
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read " + file, e);
    }
  }
}
