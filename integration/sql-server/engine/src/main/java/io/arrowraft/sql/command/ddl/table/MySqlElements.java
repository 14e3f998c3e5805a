package io.arrowraft.sql.command.ddl.table;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.DeclaredOptions;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.command.ddl.stored.MySqlExpressions;
import io.arrowraft.sql.command.ddl.stored.StoredValues;
import io.arrowraft.sql.command.ddl.table.ElementSpec.Attributes;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ColumnSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ConditionSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ForeignKeySpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.IndexSpec;
import io.arrowraft.sql.command.ddl.table.ElementSpec.PrimaryKeySpec;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.tree.ddl.CharacterSetClause;
import io.arrowraft.sql.parser.tree.ddl.CheckDeclaration;
import io.arrowraft.sql.parser.tree.ddl.CollateClause;
import io.arrowraft.sql.parser.tree.ddl.ColumnAttribute;
import io.arrowraft.sql.parser.tree.ddl.ColumnAttribute.Flag;
import io.arrowraft.sql.parser.tree.ddl.ColumnAttribute.Nullability;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.ColumnType;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import io.arrowraft.sql.parser.tree.ddl.DefaultClause;
import io.arrowraft.sql.parser.tree.ddl.ForeignKeyDeclaration;
import io.arrowraft.sql.parser.tree.ddl.IndexDeclaration;
import io.arrowraft.sql.parser.tree.ddl.IndexOption;
import io.arrowraft.sql.parser.tree.ddl.TableElement;
import io.arrowraft.sql.parser.tree.ddl.UnrecognizedClause;
import io.arrowraft.sql.parser.tree.ddl.VisibilityClause;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;

/**
 * Resolves the declared columns, keys and constraints of a table to {@link ElementSpec}s, and
 * rejects unsupported elements. It expands abbreviations: {@code id SERIAL} becomes a {@code BIGINT
 * UNSIGNED AUTO_INCREMENT} column and a unique index.
 */
public final class MySqlElements {
  private final Consumer<String> warnings;

  public MySqlElements(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /** Returns the elements in order. Each column is followed by its inline constraints. */
  public List<ElementSpec> resolve(List<TableElement> elements) {
    List<ElementSpec> resolved = new ArrayList<>();
    for (TableElement element : elements) {
      if (element instanceof ColumnDeclaration column) {
        resolved.add(column(column));
        resolved.addAll(constraintsOf(column));
      } else if (element instanceof IndexDeclaration index) {
        resolved.add(index(index));
      } else if (element instanceof CheckDeclaration check) {
        resolved.add(new ConditionSpec(check.name(), check.condition().tree(), check.enforced()));
      } else if (element instanceof ForeignKeyDeclaration key) {
        resolved.add(foreignKey(key));
      } else {
        throw ((UnrecognizedClause) element).syntaxError();
      }
    }
    return resolved;
  }

  ColumnSpec column(ColumnDeclaration column) {
    Optional<DeclaredType> declared = MySqlTypes.declared(column.type());
    DataType type = MySqlTypes.sparkType(column.type());
    column.attributes().forEach(this::checkAttribute);
    boolean nullable =
        column.attribute(Nullability.class).orElse(Nullability.NULL) == Nullability.NULL;
    boolean autoIncrement = isSerial(column) || column.attributes().contains(Flag.AUTO_INCREMENT);
    Optional<DefaultClause> defaultClause = column.attribute(DefaultClause.class);
    Optional<Expr> defaultValue = defaultClause.flatMap(MySqlElements::valueOf);
    if (defaultClause.isPresent() && defaultValue.isEmpty() && !nullable && !autoIncrement) {
      throw StoredValues.invalidDefault(column.name(), null); // NOT NULL DEFAULT NULL
    }
    return new ColumnSpec(
        column.name(),
        type,
        declared,
        new Attributes(
            nullable,
            defaultValue,
            column.attribute(ColumnAttribute.Generated.class).map(clause -> clause.value().tree()),
            autoIncrement,
            updatesTime(column, type),
            collation(column),
            column
                .attribute(CommentClause.class)
                .map(CommentClause::text)
                .filter(text -> !text.isEmpty())));
  }

  /**
   * Returns the constraints among a column's attributes, as in {@code a INT UNIQUE CHECK (a > 0)}.
   */
  List<ElementSpec> constraintsOf(ColumnDeclaration column) {
    List<ElementSpec> constraints = new ArrayList<>();
    boolean primary = column.attributes().contains(Flag.PRIMARY_KEY);
    if (primary) {
      constraints.add(new PrimaryKeySpec(List.of(column.name())));
    }
    if (column.attributes().contains(Flag.UNIQUE) || (isSerial(column) && !primary)) {
      constraints.add(new IndexSpec(Optional.empty(), /* unique= */ true, List.of(column.name())));
    }
    constraints.addAll(resolve(DdlClause.all(column.attributes(), TableElement.class)));
    return constraints;
  }

  /** Returns the value of a default, or empty for NULL. */
  static Optional<Expr> valueOf(DefaultClause clause) {
    return clause.form() == DefaultClause.Form.NULL
        ? Optional.empty()
        : Optional.of(clause.value().tree());
  }

  /** Rejects an unsupported attribute of a column, or warns if it is ignored. */
  void checkAttribute(ColumnAttribute attribute) {
    if (attribute instanceof UnrecognizedClause unrecognized) {
      throw unrecognized.syntaxError();
    } else if (attribute == VisibilityClause.INVISIBLE) {
      throw UnsupportedDdl.feature("An invisible column");
    } else if (attribute instanceof ColumnAttribute.Srid) {
      throw UnsupportedDdl.feature("SRID");
    } else if (attribute instanceof CharacterSetClause characterSet) {
      DeclaredOptions.warningFor(characterSet).ifPresent(warnings);
    }
  }

  /** Rejects an unsupported option of an index, or warns if it is ignored. */
  void checkOption(IndexOption option) {
    if (option instanceof UnrecognizedClause unrecognized) {
      throw unrecognized.syntaxError();
    } else if (option instanceof IndexOption.WithParser) {
      throw UnsupportedDdl.feature("WITH PARSER");
    } else if (option == IndexOption.Structure.RTREE) {
      throw UnsupportedDdl.feature("USING RTREE");
    } else if (option == VisibilityClause.INVISIBLE) {
      warnings.accept("INVISIBLE is ignored: queries can use every index.");
    } else if (option instanceof CommentClause comment && !comment.text().isEmpty()) {
      warnings.accept("The comment of the index is not stored.");
    }
  }

  private static boolean isSerial(ColumnDeclaration column) {
    return column.type().is(ColumnType.Name.SERIAL)
        || column.attributes().contains(Flag.SERIAL_DEFAULT_VALUE);
  }

  private static boolean updatesTime(ColumnDeclaration column, DataType type) {
    Optional<Expr> value =
        column.attribute(ColumnAttribute.OnUpdate.class).map(clause -> clause.value().tree());
    boolean holdsTime = type instanceof TimestampType || type instanceof TimestampNTZType;
    if (value.isPresent() && !(holdsTime && MySqlExpressions.isCurrentTime(value.get()))) {
      throw SqlError.INVALID_ON_UPDATE.exception(
          "Invalid ON UPDATE clause for '%s' column. Only a DATETIME or TIMESTAMP column can have one, and its value must be CURRENT_TIMESTAMP.",
          column.name());
    }
    return value.isPresent();
  }

  private static Optional<String> collation(ColumnDeclaration column) {
    Optional<String> collation = column.attribute(CollateClause.class).map(CollateClause::name);
    if (collation.isEmpty() && column.attributes().contains(Flag.BINARY)) {
      collation = Optional.of(Collation.UTF8MB4_BIN.sqlName());
    }
    return MySqlCollations.declared(
        column.attribute(CharacterSetClause.class).map(CharacterSetClause::name), collation);
  }

  private ElementSpec index(IndexDeclaration index) {
    List<IndexDeclaration.ColumnPart> parts =
        index.parts().stream().map(MySqlElements::requireColumn).toList();
    ElementSpec resolved =
        switch (index.kind()) {
          case PRIMARY -> primaryKey(parts);
          case UNIQUE, NON_UNIQUE ->
              new IndexSpec(
                  index.name(),
                  index.kind() == IndexDeclaration.Kind.UNIQUE,
                  parts.stream().map(MySqlElements::withPrefix).toList(),
                  parts.stream()
                      .filter(IndexDeclaration.ColumnPart::descending)
                      .map(IndexDeclaration.ColumnPart::column)
                      .toList());
          case FULLTEXT, SPATIAL -> throw UnsupportedDdl.feature("A " + index.kind() + " index");
        };
    index.options().forEach(this::checkOption);
    return resolved;
  }

  private static IndexDeclaration.ColumnPart requireColumn(IndexDeclaration.Part part) {
    if (part instanceof IndexDeclaration.ColumnPart column) {
      return column;
    }
    throw SqlError.UNSUPPORTED.exception(
        "An index on an expression is not supported. Index a generated column instead.");
  }

  /** Returns a part in the notation of schema changes: {@code name} or {@code name(10)}. */
  private static String withPrefix(IndexDeclaration.ColumnPart part) {
    return part.prefixLength().isPresent()
        ? part.column() + "(" + part.prefixLength().getAsInt() + ")"
        : part.column();
  }

  private static PrimaryKeySpec primaryKey(List<IndexDeclaration.ColumnPart> parts) {
    if (parts.stream().anyMatch(part -> part.prefixLength().isPresent())) {
      throw SqlError.UNSUPPORTED.exception(
          "A primary key on a prefix is not supported. Use the whole column, or a UNIQUE key.");
    }
    return new PrimaryKeySpec(parts.stream().map(IndexDeclaration.ColumnPart::column).toList());
  }

  private static ForeignKeySpec foreignKey(ForeignKeyDeclaration key) {
    ForeignKeyDeclaration.References parent = key.references();
    if (parent.match() != ForeignKeyDeclaration.Match.SIMPLE) {
      throw UnsupportedDdl.feature("MATCH " + parent.match());
    }
    return new ForeignKeySpec(
        key.name(),
        key.indexName(),
        key.columns(),
        parent.table().parts(),
        parent.columns(),
        new TableConstraint.ReferentialActions(
            action(parent.onDelete()), action(parent.onUpdate())));
  }

  private static TableConstraint.ReferentialAction action(ForeignKeyDeclaration.Action action) {
    return switch (action) {
      case NO_ACTION -> TableConstraint.ReferentialAction.NO_ACTION;
      case RESTRICT -> TableConstraint.ReferentialAction.RESTRICT;
      case CASCADE -> TableConstraint.ReferentialAction.CASCADE;
      case SET_NULL -> TableConstraint.ReferentialAction.SET_NULL;
      case SET_DEFAULT -> throw UnsupportedDdl.feature("The foreign key action SET DEFAULT");
    };
  }
}
