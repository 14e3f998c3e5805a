package io.arrowraft.sql.replicate.schema;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.parser.tree.ddl.AlterAction;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.CheckDeclaration;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import io.arrowraft.sql.parser.tree.ddl.DefaultClause;
import io.arrowraft.sql.parser.tree.ddl.ForeignKeyDeclaration;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableConstraint;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether an alteration in the binlog has the same effect in the SQL server as it had in
 * the source.
 *
 * @param strict whether the source would have rejected values that do not fit
 */
record Alteration(SourceTable before, AlterTable statement, boolean strict) {

  /**
   * The server and the session decide how a fraction is rounded, and how an offset is converted.
   */
  private static final Pattern FRACTION_OR_OFFSET =
      Pattern.compile(".*:\\d\\d(\\.0*[1-9]|[.\\d]*[+-]).*");

  private static final Pattern GENERATED_NAME = Pattern.compile("(?i).*_(ibfk|chk)_\\d+");

  /** Returns whether the existing rows get values that depend on the source's session or clock. */
  boolean hasUnknownValues(Column column) {
    boolean zoned = column.type().kind() == DataType.Kind.TIMESTAMP;
    Column old = before.schema().columnById(column.id()).orElse(null);
    if (old == null) {

      return column.hasDefaultExpression()
          || (column.originDefault().isPresent()
              && (zoned || !defaults().allMatch(clause -> isPlain(clause, column))));
    }
    boolean redefined =
        !DeclaredType.of(old).equals(DeclaredType.of(column))
            || !old.declared().equals(column.declared())
            || old.nullable() != column.nullable();
    return redefined && (zoned || !strict || before.isInput(column.id()));
  }

  private Stream<DefaultClause> defaults() {
    return Stream.concat(
        DdlClause.all(statement.declaredElements(), ColumnDeclaration.class).stream()
            .flatMap(column -> column.attribute(DefaultClause.class).stream()),
        DdlClause.all(statement.actions(), AlterAction.SetDefault.class).stream()
            .flatMap(action -> action.value().stream()));
  }

  /**
   * Returns whether a default has the same value everywhere, unlike {@code '01:02:03.9'} or {@code
   * (1 / 3)}.
   */
  private static boolean isPlain(DefaultClause clause, Column column) {
    return switch (clause.form()) {
      case NULL -> true;
      case LITERAL -> !FRACTION_OR_OFFSET.matcher(clause.value().sql()).matches();
      // The source reads bytes in the column's character set.
      case BYTES -> column.type().kind() != DataType.Kind.STRING;
      case COMPUTED -> false;
    };
  }

  /**
   * Fails if the new definition of the table may differ from the source's.
   *
   * @param rewrites whether the ids of the columns may have changed
   */
  void requireCertain(boolean rewrites) {
    if (before.hiddenColumns() || (rewrites && !before.hiddenInputs().isEmpty())) {
      throw new TableException("it has an index on a hash, or an expression that is omitted");
    } else if (mayChangeCharacterSet(rewrites)) {
      throw new TableException("the statement may change a character set");
    } else if (usesAmbiguousName()) {
      throw new TableException("the generated name of a constraint is ambiguous");
    }
  }

  /** For example, {@code MODIFY v VARCHAR(9)} gives a latin1 column the table's character set. */
  private boolean mayChangeCharacterSet(boolean rewrites) {
    List<String> declared = DeclaredCharacterSets.of(statement);
    boolean oneCharacterSet =
        Stream.concat(declared.stream(), before.characterSets().values().stream())
            .allMatch(before.characterSet()::equals);
    return !oneCharacterSet
        && (rewrites
            || !declared.isEmpty()
            || DdlClause.contains(statement.actions(), AlterAction.ChangeColumn.class));
  }

  /** The source renames {@code t_ibfk_1} with its table, and does not reuse the number. */
  private boolean usesAmbiguousName() {
    Predicate<String> isGenerated = GENERATED_NAME.asMatchPredicate();
    return before.schema().constraints().stream()
                .map(TableConstraint::name)
                .filter(isGenerated)
                .count()
            > 1
        && statement.actions().stream().flatMap(Alteration::constraintNames).anyMatch(isGenerated);
  }

  /**
   * Returns the names of the constraints that a clause declares or refers to, or of their indexes.
   */
  private static Stream<String> constraintNames(DdlClause clause) {
    if (clause instanceof AlterAction.DropConstraint drop) {
      return Stream.of(drop.name());
    } else if (clause instanceof AlterAction.DropKey drop) {
      return Stream.of(drop.name());
    } else if (clause instanceof AlterAction.EnforceCheck check) {
      return Stream.of(check.name());
    } else if (clause instanceof AlterAction.AddElements add) {
      return add.elements().stream().flatMap(Alteration::constraintNames);
    } else if (clause instanceof ForeignKeyDeclaration key) {
      return key.name().stream();
    }
    return clause instanceof CheckDeclaration check ? check.name().stream() : Stream.empty();
  }
}
