package io.arrowraft.pd.state;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.pd.EtcdCommand;
import java.util.Optional;

/**
 * The conditions under which a command can be applied and its result stored, whatever the state.
 *
 * <p>They are checked twice: before a command is proposed, and again when it is applied, because a
 * log written by an earlier release can hold a command that breaks them. Every member must reach
 * the same result, so a rule here may reject only what no release could ever have stored. Request
 * limits and quotas are stricter, and are checked before proposing only.
 */
public final class CommandRules {
  /** The engine's longest key, less the two bytes that precede a name in a record's key. */
  static final int NAME_BYTES_MAX = (16 << 10) - 2;

  private CommandRules() {}

  /** Why {@code command} can never be applied; empty if it can. */
  public static Optional<String> defect(PdCommand command) {
    if (command instanceof PdCommand.HoldSafePoint c) {
      // A command that releases a safe point stores no name.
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
