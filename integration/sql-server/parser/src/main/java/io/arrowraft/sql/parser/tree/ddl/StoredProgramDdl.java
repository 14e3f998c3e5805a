package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.Optional;

/**
 * A statement about a trigger, a routine or an event, such as {@code CREATE TRIGGER g BEFORE INSERT
 * ON t FOR EACH ROW ...}. Parameters, schedules and bodies are skipped.
 *
 * @param triggerTable present for {@code CREATE TRIGGER}
 */
public record StoredProgramDdl(
    DdlVerb verb, Kind kind, QualifiedName name, Optional<QualifiedName> triggerTable)
    implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitStoredProgramDdl(this);
  }

  /** The kind of the program. Only MariaDB has packages. */
  public enum Kind {
    TRIGGER,
    PROCEDURE,
    FUNCTION,
    EVENT,
    PACKAGE
  }
}
