package io.arrowraft.runtime.security;

import java.util.List;

/**
 * Roles that the common names of certificates stand for.
 *
 * @param allowed may connect, as clients at least, beside those that have another role; empty: all
 *     that the cluster's authority has signed. TiKV's {@code security.cert-allowed-cn}
 * @param members nodes of the cluster; empty: those with the name of this node's own certificate
 * @param administrators may change how the cluster works
 * @param required whether callers without a certificate are refused; else they are clients
 * @param clientPermissions destructive effects that are granted to the role client
 */
public record CertificateNames(
    List<String> allowed,
    List<String> members,
    List<String> administrators,
    boolean required,
    List<Effect> clientPermissions) {
  /** Creates names that grant no destructive call to clients. */
  public CertificateNames(
      List<String> allowed, List<String> members, List<String> administrators, boolean required) {
    this(allowed, members, administrators, required, List.of());
  }

  public CertificateNames {
    allowed = List.copyOf(allowed);
    members = List.copyOf(members);
    administrators = List.copyOf(administrators);
    clientPermissions = List.copyOf(clientPermissions);
    if (!required && !allowed.isEmpty()) {
      throw new IllegalArgumentException(
          "security.cert-allowed-cn names who may connect, so that nobody may without a"
              + " certificate; leave out one of the two");
    }
  }

  /** Every certificate is let in, and there are nodes and clients. */
  public static CertificateNames defaults() {
    return new CertificateNames(List.of(), List.of(), List.of(), true);
  }

  /**
   * Who it is that shows a certificate.
   *
   * @param name the certificate's common name; empty: it has none, or there is none
   * @param own that of this node's certificate
   */
  public Caller caller(String name, String own) {
    return new Caller(name, role(name, own), clientPermissions);
  }

  private Role role(String name, String own) {
    if (!name.isEmpty()) {
      if (members.isEmpty() ? name.equals(own) : members.contains(name)) {
        return Role.MEMBER;
      }
      if (administrators.contains(name)) {
        return Role.ADMINISTRATOR;
      }
    }
    return allowed.isEmpty() || allowed.contains(name) ? Role.CLIENT : Role.STRANGER;
  }
}
