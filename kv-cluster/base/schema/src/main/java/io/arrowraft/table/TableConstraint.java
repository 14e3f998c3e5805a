package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A CHECK constraint or a foreign key. Primary keys, unique indexes and NOT NULL are described by
 * {@link PrimaryKey}, {@link IndexSchema} and {@link Column}.
 */
public sealed interface TableConstraint {
  /** Returns the name, which is unique in the table regardless of case. */
  String name();

  /** Returns the expressions through which the constraint depends on columns. */
  List<RowExpression> expressions();

  /** Returns whether the constraint is shown to users, which it is not while it is being added. */
  default boolean isPublic() {
    return this instanceof Check check
        ? check.enforcement() != Enforcement.VALIDATING
        : !((ForeignKey) this).validating();
  }

  /** Returns an enforced CHECK constraint. */
  static TableConstraint check(String name, RowExpression condition) {
    return new Check(name, condition, Enforcement.ENFORCED);
  }

  /** Returns a foreign key from {@code columns} to the same number of columns of {@code parent}. */
  static ForeignKey foreignKey(
      String name, List<String> columns, TableName parent, List<String> parentColumns) {
    return new ForeignKey(
        name, columns.stream().map(RowExpression::column).toList(), parent, parentColumns, false);
  }

  /** How a CHECK constraint applies. Schemas store the names of these constants. */
  enum Enforcement {
    /** The constraint is only documentation. */
    NOT_ENFORCED,
    /** Writers enforce the constraint, but the existing rows have not been validated yet. */
    VALIDATING,
    /** All rows satisfy the constraint. */
    ENFORCED
  }

  /** A condition that must be true or NULL for every row. */
  record Check(String name, RowExpression condition, Enforcement enforcement)
      implements TableConstraint {
    public Check {
      SchemaStrings.checkedBytes("The name of a constraint", name);
      Objects.requireNonNull(condition, "condition");
      Objects.requireNonNull(enforcement, "enforcement");
    }

    @Override
    public List<RowExpression> expressions() {
      return List.of(condition);
    }

    public Check with(Enforcement newEnforcement) {
      return new Check(name, condition, newEnforcement);
    }
  }

  /**
   * A foreign key. The parent is identified by name and need not exist.
   *
   * @param columns the referencing columns, each a plain column reference
   * @param rely whether query optimizers may assume that the key holds
   * @param actions present if the key is enforced. The parent's columns must then be its primary
   *     key or a unique key, and the primary key or an index of this table must start with {@code
   *     columns}
   * @param validating whether the key is being added, and existing rows may still violate it
   */
  record ForeignKey(
      String name,
      List<RowExpression> columns,
      TableName parent,
      List<String> parentColumns,
      boolean rely,
      Optional<ReferentialActions> actions,
      boolean validating)
      implements TableConstraint {

    /** Creates a foreign key that no writer enforces. */
    public ForeignKey(
        String name,
        List<RowExpression> columns,
        TableName parent,
        List<String> parentColumns,
        boolean rely) {
      this(name, columns, parent, parentColumns, rely, Optional.empty(), false);
    }

    /** Returns a copy that all writers enforce. */
    public ForeignKey enforced(ReferentialAction onDelete, ReferentialAction onUpdate) {
      Optional<ReferentialActions> both = Optional.of(new ReferentialActions(onDelete, onUpdate));
      return new ForeignKey(name, columns, parent, parentColumns, rely, both, false);
    }

    /** Returns a copy that refers to another table, or to other columns. */
    public ForeignKey referringTo(TableName table, List<String> tableColumns) {
      return new ForeignKey(name, columns, table, tableColumns, rely, actions, validating);
    }

    /** Returns the ids of the referencing columns of a key that is part of a schema. */
    public List<Long> columnIds() {
      return columns.stream().map(column -> ((RowExpression.Reference) column).columnId()).toList();
    }

    public ForeignKey {
      SchemaStrings.checkedBytes("The name of a constraint", name);
      columns = List.copyOf(columns);
      Objects.requireNonNull(parent, "parent");
      parentColumns = List.copyOf(parentColumns);
      parentColumns.forEach(column -> SchemaStrings.checkedBytes("The name of a column", column));
      if (columns.isEmpty() || columns.size() != parentColumns.size()) {
        throw new SchemaException(
            "Foreign key %s has %d columns, but references %d columns of table %s. List the same number of columns on both sides."
                .formatted(name, columns.size(), parentColumns.size(), parent));
      }
    }

    @Override
    public List<RowExpression> expressions() {
      return columns;
    }
  }

  /**
   * The effect on the referencing rows when a referenced row is deleted or its key changes. Schemas
   * store the names of these constants.
   */
  enum ReferentialAction {
    /** Same as {@link #RESTRICT}, because checks are never deferred. */
    NO_ACTION,
    RESTRICT,
    CASCADE,
    SET_NULL
  }

  /** The {@code ON DELETE} and {@code ON UPDATE} clauses of a foreign key. */
  record ReferentialActions(ReferentialAction onDelete, ReferentialAction onUpdate) {}

  /** Returns whether writers reject the rows that violate the constraint. */
  default boolean isEnforced() {
    return this instanceof Check check
        ? check.enforcement() != Enforcement.NOT_ENFORCED
        : ((ForeignKey) this).actions().isPresent();
  }

  /** Returns a copy of an enforced constraint for the time in which the rows are validated. */
  default TableConstraint validatingAs(String temporaryName) {
    if (this instanceof Check check) {
      return new Check(temporaryName, check.condition(), Enforcement.VALIDATING);
    }
    ForeignKey key = (ForeignKey) this;
    return new ForeignKey(
        temporaryName,
        key.columns(),
        key.parent(),
        key.parentColumns(),
        key.rely(),
        key.actions(),
        true);
  }

  /** Returns a copy with each expression replaced. */
  default TableConstraint map(UnaryOperator<RowExpression> change) {
    if (this instanceof Check check) {
      return new Check(name(), change.apply(check.condition()), check.enforcement());
    }
    ForeignKey key = (ForeignKey) this;
    return new ForeignKey(
        name(),
        key.columns().stream().map(change).toList(),
        key.parent(),
        key.parentColumns(),
        key.rely(),
        key.actions(),
        key.validating());
  }
}
