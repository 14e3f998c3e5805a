package io.arrowraft.runtime.security;

import java.util.List;
import java.util.Objects;

/**
 * The authenticated identity and role of a caller.
 *
 * @param certificate the common name of the caller's certificate; empty if none was presented
 * @param permissions the destructive operations that this node allows callers with the client role
 *     to perform
 */
public record Caller(String certificate, Role role, List<Effect> permissions) {
  /**
   * An unauthenticated caller with full access: any caller when TLS is disabled, or a component of
   * the node itself.
   */
  public static final Caller UNCHECKED = new Caller("", Role.MEMBER, List.of());

  public Caller {
    Objects.requireNonNull(certificate, "certificate");
    Objects.requireNonNull(role, "role");
    permissions = List.copyOf(permissions);
  }

  public boolean may(Role needed) {
    return role.compareTo(needed) >= 0;
  }

  /**
   * Returns whether the caller may make a call with this rule. The caller must have the required
   * role, or be a client that has been granted the permission that the rule names.
   */
  public boolean may(AccessRule rule) {
    return may(rule.role())
        || (may(Role.CLIENT) && rule.effect().filter(permissions::contains).isPresent());
  }

  /**
   * Returns the name under which this caller owns resources such as service safe points. The name
   * is empty if TLS is disabled. With TLS, all callers without a certificate share one name.
   */
  public String identity() {
    return equals(UNCHECKED) ? "" : "CN=" + certificate;
  }

  /** Returns the error message for a call that the rule denies to this caller. */
  public String denialMessage(Object what, AccessRule rule) {
    String grant =
        rule.effect()
            .filter(effect -> effect.isDestructive() && may(Role.CLIENT))
            .map(
                ". To allow it for all clients, add '%s' to security.client-permissions."
                    ::formatted)
            .orElse("");
    return denialMessage(what, rule.role()) + grant;
  }

  /**
   * Returns the error message for a caller that lacks the required role.
   *
   * @param what the rejected call
   */
  public String denialMessage(Object what, Role needed) {
    String who =
        certificate.isEmpty()
            ? "a caller without a certificate common name"
            : "the certificate '" + certificate + "'";
    String reason =
        role == Role.STRANGER
            ? " is not allowed to connect (see security.cert-allowed-cn)"
            : " has the role " + role;
    return "%s requires the role %s, but %s%s".formatted(what, needed, who, reason);
  }
}
