package io.arrowraft.sql.bind.mysql;

import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.plan.PlanTrees;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ExtractValue;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.StructType;

/**
 * Resolves the names in the expressions of a query block. A name is looked up in that block, and
 * then in the blocks around it. In each block, the current clause determines what is visible:
 *
 * <ul>
 *   <li>{@code ON} and {@code WHERE} see only columns: {@code SELECT a AS x FROM t WHERE x > 0}
 *       fails.
 *   <li>The select list sees columns, and its subqueries also see the earlier aliases: {@code
 *       SELECT a AS x, (SELECT x) FROM t}.
 *   <li>{@code GROUP BY} and {@code ORDER BY} see columns, and then aliases: {@code SELECT -a AS a
 *       FROM t ORDER BY a + 1} sorts by the column. {@link SelectBinder} handles a name that is a
 *       whole key.
 *   <li>{@code HAVING} sees grouping columns, then aliases, and then selected columns: {@code
 *       SELECT a FROM t HAVING b > 0} fails. Within an aggregate, it sees what {@code GROUP BY}
 *       does.
 * </ul>
 */
record ColumnResolver(QueryBlock block) {
  /** A name with the place where it is written, relative to the block that is searched. */
  private record Lookup(List<String> name, boolean inAggregate, boolean inSubquery) {}

  /**
   * Returns the value of a name, or fails. If no table {@code address} has a column {@code city},
   * then {@code address.city} can be the field of a struct, which only Spark can create.
   */
  Expression resolve(Expr.Name name) {
    List<String> parts = name.parts();
    for (int length = parts.size(); length > 0; length--) {
      List<String> fields = parts.subList(length, parts.size());
      Optional<Expression> column = findInNearestBlock(parts.subList(0, length));
      if (column.isPresent()
          && (fields.isEmpty() || column.get().dataType() instanceof StructType)) {
        return selectFields(column.get(), fields);
      }
    }
    throw FromColumns.unknown(name, block.clause());
  }

  private static Expression selectFields(Expression struct, List<String> fields) {
    Expression value = struct;
    for (String field : fields) {
      value = ExtractValue.apply(value, PlanTrees.literal(field), SQLConf.get().resolver());
    }
    return value;
  }

  /** Resolves {@code VALUES(name)}, which is NULL outside {@code ON DUPLICATE KEY UPDATE}. */
  Expression resolveProposed(Expr.Name name) {
    for (QueryBlock owner = block; owner != null; owner = owner.outer()) {
      FromColumns.Entry column = owner.proposedRow().find(name.parts(), block.clause());
      if (column != null) {
        return owner.equals(block) ? column.value() : owner.exported().export(column.value());
      }
    }
    return new Literal(null, resolve(name).dataType());
  }

  private Optional<Expression> findInNearestBlock(List<String> name) {
    Optional<Expression> found =
        find(new Lookup(name, block.inAggregate(), /* inSubquery= */ false));
    for (QueryBlock outer = block.outer();
        found.isEmpty() && outer != null;
        outer = outer.outer()) {
      Lookup lookup =
          new Lookup(name, block.inAggregate() || outer.inAggregate(), /* inSubquery= */ true);
      found = new ColumnResolver(outer).find(lookup).map(outer.exported()::export);
    }
    return found;
  }

  private Optional<Expression> find(Lookup lookup) {
    List<String> name = lookup.name();
    return switch (block.clause()) {
      case FROM, ON, OUTER_ON, WHERE, VALUES -> column(name);
      case SELECT -> lookup.inSubquery() ? columnOrAlias(name) : column(name);
      case GROUP -> columnOrAlias(name);
      case HAVING -> lookup.inAggregate() ? columnOrAlias(name) : findInHaving(lookup);
      case ORDER ->
          lookup.inAggregate() ? columnOrAlias(name) : column(name).or(() -> resultOfAlias(name));
    };
  }

  /** A subquery of {@code HAVING} also sees the columns that are not selected. */
  private Optional<Expression> findInHaving(Lookup lookup) {
    List<String> name = lookup.name();
    List<Expression> selected = block.selectList().stream().map(SelectedColumn::value).toList();
    return columnAmong(block.groupingKeys(), name)
        .or(() -> resultOfAlias(name))
        .or(() -> columnAmong(selected, name))
        .or(() -> lookup.inSubquery() ? column(name) : Optional.empty());
  }

  private Optional<Expression> column(List<String> name) {
    return Optional.ofNullable(block.columns().find(name, block.clause()))
        .map(FromColumns.Entry::read);
  }

  private Optional<Expression> columnOrAlias(List<String> name) {
    return column(name).or(() -> labeled(name).map(SelectedColumn::value));
  }

  private Optional<Expression> columnAmong(List<Expression> values, List<String> name) {
    List<Expression> found =
        block.columns().all().stream()
            .filter(column -> column.isNamed(name))
            .map(FromColumns.Entry::read)
            .filter(values::contains)
            .toList();
    if (found.size() > 1) {
      throw FromColumns.ambiguous(String.join(".", name), block.clause());
    }
    return found.stream().findFirst();
  }

  /**
   * Returns the result of a select list's entry without evaluating it a second time: {@code SELECT
   * RAND() AS r FROM t HAVING r < 0.5} returns the values that it has tested.
   */
  private Optional<Expression> resultOfAlias(List<String> name) {
    Optional<SelectedColumn> found = labeled(name);
    found
        .filter(entry -> Projection.needsOwnColumn(entry.value()))
        .filter(entry -> !block.windows().areReadBy(entry.value()))
        .ifPresent(SelectedColumn::computeOnce);
    return found.map(SelectedColumn::result);
  }

  /**
   * Returns the entry of the select list with a label. A computed entry takes precedence: {@code a}
   * is the sum in {@code SELECT a, b + 1 AS a}, but is ambiguous in {@code SELECT t.a, u.a}.
   */
  Optional<SelectedColumn> labeled(List<String> name) {
    if (name.size() > 1) {
      return Optional.empty();
    }
    String label = name.get(0);
    SelectedColumn found = null;
    for (SelectedColumn entry : block.selectList()) {
      if (entry.label().equalsIgnoreCase(label)) {
        if (!(entry.written() instanceof Expr.Name)) {
          return Optional.of(entry);
        } else if (found != null && !found.value().equals(entry.value())) {
          throw FromColumns.ambiguous(label, block.clause());
        }
        found = entry;
      }
    }
    return Optional.ofNullable(found);
  }
}
