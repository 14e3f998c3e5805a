package io.arrowraft.runtime.security;

import java.util.Optional;

/**
 * The authorization that a call requires: one line of {@code roles.txt}.
 *
 * @param effect the call's most severe effect. Mandatory if the required role is monitor or client.
 *     If the required role is administrator, the effect names the permission that grants the call
 *     to clients; without an effect, the call cannot be granted to clients. The effect {@code read}
 *     is valid with every role
 */
public record AccessRule(Role role, Optional<Effect> effect) {
  public AccessRule {
    Role implied =
        effect
            .map(known -> known.isDestructive() ? Role.ADMINISTRATOR : Role.CLIENT)
            .orElse(role.compareTo(Role.CLIENT) > 0 ? role : null);
    boolean reads = role != Role.STRANGER && effect.equals(Optional.of(Effect.READ));
    if (role != implied && !reads) {
      throw new IllegalArgumentException(
          effect
              .map(known -> "the effect " + known + " requires the role " + implied)
              .orElse("a call for the role " + role + " must specify its effect"));
    }
  }
}
