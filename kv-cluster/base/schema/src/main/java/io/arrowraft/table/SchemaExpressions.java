package io.arrowraft.table;

import io.arrowraft.table.RowExpression.Reference;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Binds and validates the column generators and the constraints of a table. */
public record SchemaExpressions(TableName table, List<Column> columns) {
  /**
   * The types of columns whose default may be an expression outside MySQL's dialect. Spark passes
   * such a default to the writer as a reserved value of the column's type.
   */
  private static final List<DataType> DEFAULT_TYPES =
      List.of(
          DataType.STRING,
          DataType.DATE,
          DataType.TIMESTAMP,
          DataType.TIMESTAMP_NTZ,
          DataType.INTEGER,
          DataType.BIGINT,
          DataType.DOUBLE,
          DataType.BINARY);

  /** Returns the column with its generator in stored form. */
  public Column bind(Column column) {
    ExpressionBinder binder = new ExpressionBinder(columns);
    return explained(
        "column " + column.name(),
        () ->
            column.withGenerator(
                column
                    .generator()
                    .map(
                        generator ->
                            generator.map(given -> binder.bind(given, column.declared())))));
  }

  /** Returns the constraint in stored form. */
  public TableConstraint bind(TableConstraint constraint) {
    require(
        constraint.isPublic(),
        "constraint " + constraint.name(),
        "must be declared as ENFORCED or NOT_ENFORCED");
    ExpressionBinder binder = new ExpressionBinder(columns);
    return explained(
        "constraint " + constraint.name(),
        () ->
            constraint.map(
                given ->
                    constraint instanceof TableConstraint.Check
                        ? binder.bind(given, DataType.BOOLEAN)
                        : binder.bind(given, 0)));
  }

  private <T> T explained(String owner, Supplier<T> binding) {
    try {
      return binding.get();
    } catch (SchemaException invalid) {
      throw new SchemaException(
          "Table %s: %s is invalid. %s".formatted(table, owner, invalid.getMessage()), invalid);
    }
  }

  public void check(List<TableConstraint> constraints, List<IndexSchema> indexes) {
    for (Column column : columns) {
      if (column.generator().isPresent()) {
        check(column, column.generator().orElseThrow());
      }
    }
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    indexes.stream().filter(IndexSchema::unique).forEach(index -> names.add(index.name()));
    for (TableConstraint constraint : constraints) {
      String owner = "constraint " + constraint.name();
      require(names.add(constraint.name()), owner, "already exists. Choose another name");
      for (RowExpression expression : constraint.expressions()) {
        requireDeterministic(owner, expression);
        require(
            constraint instanceof TableConstraint.Check
                || (expression instanceof Reference reference && reference.fieldIds().isEmpty()),
            owner,
            "must list plain columns");
      }
    }
    requireReferencesIntact(constraints, columns);
  }

  private void check(Column column, ColumnGenerator generator) {
    String owner = "column " + column.name();
    if (generator instanceof ColumnGenerator.Default given) {
      checkInputsOfDefault(column, given.expression());
      require(
          given.expression().isOfMySql() || canReserveValue(column),
          owner,
          "has type %s, so its default must be a constant. Other defaults require one of the types %s"
              .formatted(column.declared().sql(), DEFAULT_TYPES));
      return;
    }
    require(column.defaultValue().isEmpty(), owner, "is generated and cannot have a default");
    if (generator instanceof ColumnGenerator.Identity identity) {
      require(
          column.type().isInteger() && column.declared() instanceof DataType.Simple,
          owner,
          "is an identity column and must have a signed integer type");
      try {
        ColumnValue.canonical(column.name(), column.declared(), identity.start());
      } catch (ValueException outOfRange) {
        throw new SchemaException(
            "Table %s: invalid start value. %s".formatted(table, outOfRange.getMessage()),
            outOfRange);
      }
      return;
    }
    RowExpression expression = generator.formula().orElseThrow();
    require(
        !column.type().isNested(),
        owner,
        "has type %s and cannot be generated. Generate a column for each field instead"
            .formatted(column.declared().sql()));
    requireDeterministic(owner, expression);
    for (Reference reference : references(expression)) {
      Column used = SchemaChecks.require(table, owner, columns, reference.columnId());
      require(
          !used.isComputed() || used.id() < column.id(),
          owner,
          "refers to generated column %s, which must be declared before it".formatted(used.name()));
    }
  }

  /** Returns whether the type of a column has a value to spare, which can stand for its default. */
  public static boolean canReserveValue(Column column) {
    return (DEFAULT_TYPES.contains(column.type()) || column.type().kind() == DataType.Kind.STRING)
        && !column.isUnsigned();
  }

  /** Writers apply the defaults in declaration order, before they generate any other value. */
  private void checkInputsOfDefault(Column column, RowExpression expression) {
    String owner = "column " + column.name();
    for (Reference reference : references(expression)) {
      Column used = SchemaChecks.require(table, owner, columns, reference.columnId());
      require(
          used.generator().isEmpty() || (used.hasDefaultExpression() && used.id() < column.id()),
          owner,
          "has a default that refers to column %s, whose value is computed later. Use a generated column instead"
              .formatted(used.name()));
    }
  }

  private void requireDeterministic(String owner, RowExpression expression) {
    require(
        !expression.isVolatile(),
        owner,
        "depends on the current time or on random values, which only a default may do. Add a column with such a default, and use that column");
  }

  /**
   * Rejects a change after which a constraint or a generated column would refer to a column that is
   * missing or has another type.
   *
   * @param after the columns after the change
   */
  public void requireReferencesIntact(List<TableConstraint> constraints, List<Column> after) {
    Map<String, Set<String>> dependents = new LinkedHashMap<>();
    for (TableConstraint constraint : constraints) {
      for (RowExpression expression : constraint.expressions()) {
        collectBroken(
            "constraint " + constraint.name(),
            expression,
            constraint instanceof TableConstraint.Check,
            after,
            dependents);
      }
    }
    for (Column column : after) {
      column
          .generator()
          .flatMap(ColumnGenerator::formula)
          .ifPresent(
              expression ->
                  collectBroken(
                      (column.isComputed() ? "generated column " : "the default of ")
                          + column.name(),
                      expression,
                      true,
                      after,
                      dependents));
    }
    if (!dependents.isEmpty()) {
      List<String> reasons = new ArrayList<>();
      dependents.forEach(
          (name, owners) -> {
            String all = String.join(" and ", owners);
            reasons.add(
                "column %s is used by %s, so it cannot be dropped or change its type. Drop %s first"
                    .formatted(name, all, all));
          });
      throw new SchemaException("Table " + table + ": " + String.join("; ", reasons) + ".");
    }
  }

  /** Adds {@code owner} to the dependents of each column that the change would break. */
  private void collectBroken(
      String owner,
      RowExpression expression,
      boolean needsType,
      List<Column> after,
      Map<String, Set<String>> dependents) {
    require(
        expression.nodes().noneMatch(RowExpression.Name.class::isInstance),
        owner,
        "refers to a column by name instead of by ID");
    for (Reference reference : references(expression)) {
      Optional<DataType> type =
          new ExpressionBinder(after)
              .target(reference)
              .map(target -> ExpressionTypes.ofDeclared(target.declared()));
      if (type.isEmpty()
          || (needsType && !ExpressionTypes.isSame(type.orElseThrow(), reference.type()))) {
        String name =
            new ExpressionBinder(columns)
                .target(reference)
                .map(target -> String.join(".", target.names()))
                .orElse("with ID " + reference.columnId());
        dependents.computeIfAbsent(name, unused -> new LinkedHashSet<>()).add(owner);
      }
    }
  }

  private static List<Reference> references(RowExpression expression) {
    return expression
        .nodes()
        .filter(Reference.class::isInstance)
        .map(Reference.class::cast)
        .toList();
  }

  private void require(boolean holds, String owner, String otherwise) {
    if (!holds) {
      throw new SchemaException("Table " + table + ": " + owner + " " + otherwise + ".");
    }
  }
}
