package io.arrowraft.sql.parser.tree.query;

import io.arrowraft.sql.parser.text.LiteralValue;
import java.util.List;
import java.util.stream.Stream;

/**
 * {@code GROUP_CONCAT(DISTINCT name ORDER BY name SEPARATOR '; ')}.
 *
 * @param separator a comma if none is given
 */
public record GroupConcat(
    boolean distinct, List<Expr> arguments, List<SortItem> orderBy, LiteralValue separator)
    implements FunctionCall {
  public GroupConcat {
    arguments = List.copyOf(arguments);
    orderBy = List.copyOf(orderBy);
  }

  @Override
  public String name() {
    return "group_concat";
  }

  @Override
  public List<Expr> children() {
    return Stream.concat(arguments.stream(), orderBy.stream().map(SortItem::key)).toList();
  }

  @Override
  public <R> R accept(ExprVisitor<R> visitor) {
    return visitor.visitGroupConcat(this);
  }
}
