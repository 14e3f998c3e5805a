package io.arrowraft.sql.parser.tree.command;

import java.util.List;

/**
 * {@code EXECUTE find USING @id}.
 *
 * @param variables the user variables, in lower case and with their prefix
 */
public record ExecuteStatement(String name, List<String> variables) implements CommandStatement {
  public ExecuteStatement {
    variables = List.copyOf(variables);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitExecute(this);
  }
}
