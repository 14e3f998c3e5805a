package io.arrowraft.sql.parser.tree.ddl;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import java.util.Optional;

/** {@code CALL system.create_index('t', 'by_price', columns => 'price')}. */
public record CallProcedure(QualifiedName name, List<Argument> arguments) implements DdlStatement {
  public CallProcedure {
    arguments = List.copyOf(arguments);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitCallProcedure(this);
  }

  /**
   * An argument.
   *
   * @param name empty if the position determines the parameter
   * @param sql the expression, which may refer to variables
   * @param constant the value as a string, if the expression is a literal other than NULL
   */
  public record Argument(Optional<String> name, String sql, Optional<String> constant) {}
}
