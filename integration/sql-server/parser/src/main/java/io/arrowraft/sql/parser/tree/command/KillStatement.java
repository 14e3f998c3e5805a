package io.arrowraft.sql.parser.tree.command;

/** {@code KILL QUERY 7} or {@code KILL [CONNECTION] 7}. */
public record KillStatement(Target target, long sessionId) implements CommandStatement {
  /** Whether only the running statement is stopped, or the whole session. */
  public enum Target {
    QUERY,
    CONNECTION
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitKill(this);
  }
}
