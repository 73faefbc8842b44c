package io.ashlar.network;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Certificates, with or without a private key, and where they come from. */
sealed interface Credentials {
  /** Returns the files that are read. */
  List<Path> files();

  KeyStore load() throws IOException, GeneralSecurityException;

  char[] password();

  /** Returns the key managers, after checking that each key matches its certificate. */
  default KeyManager[] keyManagers() throws IOException, GeneralSecurityException {
    KeyStore store = load();
    boolean hasKey = false;
    for (String alias : Collections.list(store.aliases())) {
      if (store.getKey(alias, password()) instanceof PrivateKey key) {
        requireMatch(key, store.getCertificate(alias).getPublicKey());
        warnIfNotValid(store.getCertificate(alias));
        hasKey = true;
      }
    }
    if (!hasKey) {
      throw new KeyException("the key store has no private key");
    }
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, password());
    return factory.getKeyManagers();
  }

  default TrustManager[] trustManagers() throws IOException, GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(load());
    return factory.getTrustManagers();
  }

  /** Only warns: the node recovers without a restart once its files are renewed. */
  private void warnIfNotValid(Certificate certificate) {
    if (certificate instanceof X509Certificate own) {
      try {
        own.checkValidity();
      } catch (CertificateException e) {
        LoggerFactory.getLogger(Tls.class)
            .warn(
                "the certificate {} in {} has expired or is not valid yet ({}): peers will reject"
                    + " it",
                own.getSubjectX500Principal(),
                this,
                e.getMessage());
      }
    }
  }

  /** Without this check, a mismatch would show only as failed handshakes on the other side. */
  private static void requireMatch(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA", "RSASSA-PSS" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update((byte) 0); // Any message serves to compare the keys.
    byte[] signed = signature.sign();
    try {
      signature.initVerify(certified);
      signature.update((byte) 0);
      if (!signature.verify(signed)) {
        throw new SignatureException("the signature is not valid");
      }
    } catch (SignatureException | InvalidKeyException e) {
      throw new KeyException("the private key does not match the certificate", e);
    }
  }

  /** A key store of the application. */
  @SuppressWarnings("ArrayRecordComponent") // a password is not compared
  record Store(KeyStore load, char[] password) implements Credentials {
    @Override
    public List<Path> files() {
      return List.of();
    }

    @Override
    public String toString() {
      return "KeyStore";
    }
  }

  /** A certificate chain with its key, or the certificates of authorities. */
  record PemFiles(Path certificates, @Nullable Path privateKey) implements Credentials {
    private static final Pattern KEY =
        Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([\\w+/=\\s]+)-----END");
    private static final String BEGIN_CERTIFICATE = "-----BEGIN CERTIFICATE-----";
    private static final String CONTENT = "([\\w+/=\\s]+)-----END";
    private static final Pattern CERTIFICATE = Pattern.compile(BEGIN_CERTIFICATE + CONTENT);

    /** A boundary without an end. One that follows other text in its line is part of a comment. */
    private static final Pattern UNFINISHED =
        Pattern.compile(
            "(?m)(?:^|-----)(?:\\xEF\\xBB\\xBF)?\\h*+" + BEGIN_CERTIFICATE + "(?!" + CONTENT + ")");

    private static final int MAX_FILE_BYTES = 4 << 20;
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_ZERO = {2, 1, 0};

    @Override
    public List<Path> files() {
      return privateKey == null ? List.of(certificates) : List.of(certificates, privateKey);
    }

    @Override
    public char[] password() {
      return new char[0];
    }

    @Override
    public KeyStore load() throws IOException, GeneralSecurityException {
      Certificate[] chain = readCertificates();
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      if (privateKey != null) {
        store.setKeyEntry("key", readKey(privateKey, chain[0].getPublicKey()), password(), chain);
      } else {
        for (int i = 0; i < chain.length; i++) {
          store.setCertificateEntry("authority-" + i, chain[i]);
        }
      }
      return store;
    }

    private Certificate[] readCertificates() throws IOException, CertificateException {
      List<Certificate> chain = new ArrayList<>();
      String text = read(certificates);
      Matcher unfinished = UNFINISHED.matcher(text);
      if (unfinished.find()) {
        throw incomplete(text.substring(0, unfinished.end()));
      }
      Matcher pem = CERTIFICATE.matcher(text);
      while (pem.find()) {
        InputStream der = new ByteArrayInputStream(Base64.getMimeDecoder().decode(pem.group(1)));
        chain.add(CertificateFactory.getInstance("X.509").generateCertificate(der));
      }
      if (chain.isEmpty()) {
        throw new CertificateException(certificates + " contains no certificate in PEM format");
      }
      if (endsWithinABoundary(text)) {
        throw incomplete(text.stripTrailing());
      }
      return chain.toArray(Certificate[]::new);
    }

    /** A complete line that has only hyphens is a separator, as in the output of OpenSSL. */
    private static boolean endsWithinABoundary(String text) {
      String lastLine = text.substring(text.stripTrailing().lastIndexOf('\n') + 1);
      return BEGIN_CERTIFICATE.startsWith(lastLine.strip()) && !lastLine.matches("\\h*-+\\s+");
    }

    private CertificateException incomplete(String upToItsFirstLine) {
      return new CertificateException(
          certificates
              + ", line "
              + upToItsFirstLine.lines().count()
              + ": the certificate is cut off or damaged");
    }

    private static String read(Path file) throws IOException {
      if (Files.size(file) > MAX_FILE_BYTES) {
        throw new IOException(file + " is larger than 4 MiB");
      }
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    }

    private static PrivateKey readKey(Path file, PublicKey certified)
        throws IOException, GeneralSecurityException {
      Matcher pem = KEY.matcher(read(file));
      if (!pem.find()) {
        throw new KeyException(file + " contains no unencrypted private key in PEM format");
      }
      byte[] der = Base64.getMimeDecoder().decode(pem.group(2));
      byte[] pkcs8 = pem.group(1).isEmpty() ? der : toPkcs8(der, certified);
      try {
        return KeyFactory.getInstance(certified.getAlgorithm())
            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      } catch (InvalidKeySpecException e) {
        throw new KeyException("the private key does not match the certificate", e);
      }
    }

    /**
     * Wraps a PKCS #1 or SEC 1 key, which the JDK cannot read. PKCS #8 only adds a version and the
     * algorithm identifier, which is the first element of the encoded public key (RFC 5208).
     */
    private static byte[] toPkcs8(byte[] key, PublicKey certified) {
      byte[] info = certified.getEncoded();
      // Skip the outer DER header: a tag, a length byte and, if that byte's high bit is set, as
      // many further length bytes as its other bits say.
      int start = info[1] >= 0 ? 2 : 2 + (info[1] & 0x7F);
      byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + (info[start + 1] & 0xFF));
      return der(SEQUENCE, VERSION_ZERO, algorithm, der(OCTET_STRING, key));
    }

    private static byte[] der(int tag, byte[]... contents) {
      int length = Arrays.stream(contents).mapToInt(part -> part.length).sum();
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.write(tag);
      // In DER, 0x81 and 0x82 announce a length of one and two bytes. A short length needs neither.
      if (length > 0xFF) {
        out.write(0x82);
        out.write(length >>> 8);
      } else if (length > 0x7F) {
        out.write(0x81);
      }
      out.write(length);
      Arrays.stream(contents).forEach(out::writeBytes);
      return out.toByteArray();
    }

    @Override
    public String toString() {
      return files().toString();
    }
  }
}
