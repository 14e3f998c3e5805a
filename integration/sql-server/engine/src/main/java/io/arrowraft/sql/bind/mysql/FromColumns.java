package io.arrowraft.sql.bind.mysql;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.MetadataAttribute$;

/**
 * The columns of a {@code FROM} clause, or of a part of it. Immutable.
 *
 * @param all the columns that qualified names can refer to, table by table
 * @param visible the columns of {@code *}. A column of {@code USING} occurs once
 */
record FromColumns(List<Entry> all, List<Entry> visible) {
  static final FromColumns NONE = new FromColumns(List.of(), List.of());

  /**
   * A column.
   *
   * @param database null unless the table is stored
   * @param hidden whether {@code *} omits it
   * @param declared has the type of the column. A quotient's value has more digits
   */
  record Entry(
      String database,
      String table,
      String name,
      Attribute value,
      boolean hidden,
      Attribute declared) {
    /** Returns the expression that a reference to the column stands for. */
    Expression read() {
      return MySqlFunctions.shown(value, declared);
    }

    /** Returns whether a possibly empty qualifier refers to this column's table. */
    boolean belongsTo(List<String> qualifier) {
      return refersTo(qualifier, database, table);
    }

    boolean isNamed(List<String> parts) {
      int last = parts.size() - 1;
      return parts.get(last).equalsIgnoreCase(name) && belongsTo(parts.subList(0, last));
    }
  }

  /**
   * Returns true for the qualifiers {@code shop.t}, {@code t} and none, if the table is {@code
   * shop.t}.
   */
  static boolean refersTo(List<String> qualifier, String database, String table) {
    int size = qualifier.size();
    return (size < 1 || qualifier.get(size - 1).equalsIgnoreCase(table))
        && (size < 2 || qualifier.get(size - 2).equalsIgnoreCase(database));
  }

  /** Returns the output of a plan as the columns of one table. */
  static FromColumns of(String database, String table, List<Attribute> output) {
    return of(database, table, output, output);
  }

  /** Returns columns whose values may have more digits than the {@code declared} ones. */
  static FromColumns of(
      String database, String table, List<Attribute> output, List<Attribute> declared) {
    List<Entry> columns = new ArrayList<>();
    for (Attribute column : output) {
      columns.add(
          new Entry(
              database,
              table,
              column.name(),
              column,
              MetadataAttribute$.MODULE$.isValid(column.metadata()),
              declared.get(columns.size())));
    }
    return new FromColumns(columns, columns);
  }

  FromColumns and(FromColumns other) {
    return new FromColumns(concat(all, other.all), concat(visible, other.visible));
  }

  static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
    List<T> both = new ArrayList<>(first);
    both.addAll(second);
    return both;
  }

  /** Returns the same names for other attributes. */
  FromColumns map(UnaryOperator<Attribute> change) {
    UnaryOperator<Entry> changed =
        old ->
            new Entry(
                old.database,
                old.table,
                old.name,
                change.apply(old.value),
                old.hidden,
                old.declared);
    return new FromColumns(
        all.stream().map(changed).toList(), visible.stream().map(changed).toList());
  }

  FromColumns nullable() {
    return map(column -> column.withNullability(true));
  }

  /**
   * Returns the column with a name, or null.
   *
   * @param clause for the error if the name is ambiguous
   */
  Entry find(List<String> name, Clause clause) {
    Entry found = null;
    for (Entry column : name.size() == 1 ? visible : all) {
      if (column.isNamed(name)) {
        if (found != null) {
          throw ambiguous(String.join(".", name), clause);
        }
        found = column;
      }
    }
    return found;
  }

  static SqlException ambiguous(String name, Clause clause) {
    return SqlError.AMBIGUOUS_COLUMN.exception(
        "Column '%s' in %s is ambiguous", name, clause.label());
  }

  static SqlException unknown(Object name, Clause clause) {
    return SqlError.UNKNOWN_COLUMN.exception("Unknown column '%s' in '%s'", name, clause.label());
  }

  /** Returns the columns of {@code *} or of {@code table.*}. */
  List<Entry> star(List<String> qualifier) {
    List<Entry> columns =
        (qualifier.isEmpty() ? visible : all)
            .stream().filter(column -> !column.hidden && column.belongsTo(qualifier)).toList();
    if (columns.isEmpty()) {
      throw qualifier.isEmpty()
          ? SqlError.NO_TABLES_USED.exception("No tables used")
          : SqlError.CANNOT_DROP_TABLE.exception("Unknown table '%s'", String.join(".", qualifier));
    }
    return columns;
  }
}
