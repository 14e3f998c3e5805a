package io.arrowraft.pd.state;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.pd.EtcdCommand;
import java.util.Optional;

/**
 * State-independent checks that a command can be applied and its result stored.
 *
 * <p>Commands are checked twice: before they are proposed, and again when they are applied, because
 * a log written by an earlier release can contain an invalid command. Every member must reach the
 * same result, so a rule here may reject only commands that no release could ever have stored.
 * Request limits and quotas are stricter, and are checked only before proposing.
 */
public final class PdCommandValidator {
  /**
   * Maximum length of a service id or setting name, in bytes: the engine's maximum key length minus
   * the two-byte prefix of a record key.
   */
  static final int NAME_BYTES_MAX = (16 << 10) - 2;

  private PdCommandValidator() {}

  /** Returns the reason why {@code command} can never be applied, or empty if it is valid. */
  public static Optional<String> defect(PdCommand command) {
    if (command instanceof PdCommand.UpdateServiceSafePoint c) {
      // Skip the length check if the command removes the safe point: the service id is not
      // stored.
      return c.expiresAt() <= c.now() ? Optional.empty() : name("service id", c.service());
    }
    if (command instanceof PdCommand.ChangeSettings c) {
      return c.put().keySet().stream()
          .flatMap(name -> name("setting name", ByteString.copyFromUtf8(name)).stream())
          .findFirst();
    }
    if (command instanceof PdCommand.ChangeEtcd c
        && c.command().getKindCase() == EtcdCommand.KindCase.KIND_NOT_SET) {
      return Optional.of("The etcd command is empty.");
    }
    return Optional.empty();
  }

  private static Optional<String> name(String what, ByteString name) {
    return name.size() <= NAME_BYTES_MAX
        ? Optional.empty()
        : Optional.of(
            "The %s has %d bytes, and at most %d can be stored. Use a shorter one."
                .formatted(what, name.size(), NAME_BYTES_MAX));
  }
}
