package io.arrowraft.sql.parser.tree.query;

import io.arrowraft.sql.parser.tree.QualifiedName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A table reference. */
public sealed interface From {
  /**
   * A table, a view or a {@code WITH} query. Index hints are not kept.
   *
   * @param alias the last part of the name if none is given
   * @param partitions the names in {@code PARTITION (p0, p1)}
   * @param version the operand of {@code VERSION AS OF}
   * @param time the operand of {@code TIMESTAMP AS OF}
   */
  record Table(
      QualifiedName name,
      String alias,
      List<String> partitions,
      @Nullable String version,
      @Nullable Expr time)
      implements From {
    public Table {
      partitions = List.copyOf(partitions);
    }

    /** Returns a reference that consists of a name. */
    public static Table named(QualifiedName name) {
      return new Table(name, name.last(), List.of(), /* version= */ null, /* time= */ null);
    }

    public boolean isTimeTravel() {
      return version != null || time != null;
    }
  }

  /** {@code [LATERAL] (query) AS alias [(columns)]}. */
  record Derived(Query query, String alias, List<String> columns, boolean lateral) implements From {
    public Derived {
      columns = List.copyOf(columns);
    }
  }

  /** A table function of Spark, such as {@code range(10) AS numbers (n)}. */
  record TableFunction(String name, List<Expr> arguments, String alias, List<String> columns)
      implements From {
    public TableFunction {
      arguments = List.copyOf(arguments);
      columns = List.copyOf(columns);
    }
  }

  /** {@code JSON_TABLE(...) AS alias}. Its arguments are not kept. */
  record JsonTable(String alias) implements From {}

  /** A join. A comma, {@code CROSS JOIN} and {@code STRAIGHT_JOIN} are inner joins. */
  record Join(JoinKind kind, From left, From right, JoinCriteria criteria) implements From {}

  /** The side whose unmatched rows a join keeps, if any. */
  enum JoinKind {
    INNER,
    LEFT,
    RIGHT
  }
}
