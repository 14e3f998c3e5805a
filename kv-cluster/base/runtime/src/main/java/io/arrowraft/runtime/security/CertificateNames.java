package io.arrowraft.runtime.security;

import java.util.List;

/**
 * Maps the common names of certificates to roles.
 *
 * @param allowed names that may connect as clients, in addition to the names with other roles; if
 *     empty, any certificate signed by the cluster's CA may connect. Corresponds to TiKV's {@code
 *     security.cert-allowed-cn}
 * @param members names of the cluster's nodes; if empty, the name in this node's own certificate
 * @param administrators names that may perform administrative operations
 * @param monitors names that may only read metrics and status
 * @param required whether callers without a certificate are rejected; otherwise they are treated as
 *     clients
 * @param clientPermissions destructive effects that are granted to the role client
 */
public record CertificateNames(
    List<String> allowed,
    List<String> members,
    List<String> administrators,
    List<String> monitors,
    boolean required,
    List<Effect> clientPermissions) {
  /** Creates a mapping without monitors that grants no destructive calls to clients. */
  public CertificateNames(
      List<String> allowed, List<String> members, List<String> administrators, boolean required) {
    this(allowed, members, administrators, List.of(), required, List.of());
  }

  public CertificateNames {
    allowed = List.copyOf(allowed);
    members = List.copyOf(members);
    administrators = List.copyOf(administrators);
    monitors = List.copyOf(monitors);
    clientPermissions = List.copyOf(clientPermissions);
    if (!required && !allowed.isEmpty()) {
      throw new IllegalArgumentException(
          "security.cert-allowed-cn restricts access to the listed certificates, so it cannot be"
              + " combined with allowing clients without a certificate. Remove one of the two"
              + " settings.");
    }
  }

  /**
   * Returns the default mapping, which requires a valid certificate. A certificate with this node's
   * own common name is a member, any other is a client, and there are no administrators.
   */
  public static CertificateNames defaults() {
    return new CertificateNames(List.of(), List.of(), List.of(), true);
  }

  /**
   * Returns the caller that a certificate identifies.
   *
   * @param name the certificate's common name; empty if it has none or no certificate was presented
   * @param own the common name of this node's certificate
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
      if (monitors.contains(name)) {
        return Role.MONITOR;
      }
    }
    return allowed.isEmpty() || allowed.contains(name) ? Role.CLIENT : Role.STRANGER;
  }
}
