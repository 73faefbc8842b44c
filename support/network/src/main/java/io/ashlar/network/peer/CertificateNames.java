package io.ashlar.network.peer;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The names that the other side of a connection has proven with its certificate. */
final class CertificateNames {
  private static final Integer DNS_NAME = 2;

  private CertificateNames() {}

  /** Returns the common names and the DNS names; none if there is no readable certificate. */
  static Set<String> of(@Nullable SSLSession session) {
    Set<String> names = new TreeSet<>();
    try {
      if (session != null && session.getPeerCertificates()[0] instanceof X509Certificate leaf) {
        for (Rdn part : new LdapName(leaf.getSubjectX500Principal().getName()).getRdns()) {
          if (part.getType().equalsIgnoreCase("CN")) {
            names.add(part.getValue().toString());
          }
        }
        Collection<List<?>> alternatives = leaf.getSubjectAlternativeNames();
        if (alternatives != null) {
          alternatives.stream()
              .filter(name -> DNS_NAME.equals(name.get(0)))
              .forEach(name -> names.add(String.valueOf(name.get(1))));
        }
      }
      return Collections.unmodifiableSet(names);
    } catch (SSLPeerUnverifiedException | InvalidNameException | CertificateParsingException e) {
      return Set.of();
    }
  }

  /**
   * Returns why a connection does not prove the name of a member, or null if it does or has no TLS.
   */
  static @Nullable String rejectionOf(@Nullable SSLSession session, String member) {
    Set<String> names = of(session);
    if (session == null || names.contains(member)) {
      return null;
    }
    return names.isEmpty()
        ? member + " has presented no certificate with a name; members need mutual TLS"
        : "the certificate of %s is for %s; its common name or a DNS name must be %s"
            .formatted(member, names, member);
  }
}
