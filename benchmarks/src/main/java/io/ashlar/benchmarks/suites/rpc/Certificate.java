package io.ashlar.benchmarks.suites.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A self-signed certificate for {@code localhost}, in PEM files.
 *
 * @param folder has the files
 */
public record Certificate(Path folder) {
  private static final String PASSWORD = "benchmark";

  /** Creates the files with the JDK's keytool, because the peers share no library that can. */
  public static Certificate create(Path folder) throws IOException, InterruptedException {
    Path store = folder.resolve("store.p12");
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
    command.addAll(
        List.of(
            "-J-XX:TieredStopAtLevel=1 -genkeypair -alias a -keyalg EC -groupname secp256r1 -dname CN=localhost -ext san=dns:localhost"
                .split(" ", -1)));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes(), UTF_8);
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool has failed: " + output);
    }
    Certificate files = new Certificate(folder);
    try {
      KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
      write(files.chain(), "CERTIFICATE", keys.getCertificate("a").getEncoded());
      write(files.key(), "PRIVATE KEY", keys.getKey("a", PASSWORD.toCharArray()).getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
    return files;
  }

  private static void write(Path file, String label, byte[] bytes) throws IOException {
    Files.writeString(
        file,
        "-----BEGIN "
            + label
            + "-----\n"
            + Base64.getMimeEncoder().encodeToString(bytes)
            + "\n-----END "
            + label
            + "-----\n");
  }

  public Path chain() {
    return folder.resolve("localhost.crt");
  }

  public Path key() {
    return folder.resolve("localhost.key");
  }
}
