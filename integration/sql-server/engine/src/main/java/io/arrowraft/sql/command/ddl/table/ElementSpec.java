package io.arrowraft.sql.command.ddl.table;

import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.stored.StoredValues;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.Column;
import io.arrowraft.table.OnUpdate;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TextType;
import io.arrowraft.table.collation.Collation;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.sql.types.DataType;

/**
 * A supported part of a table definition, with its type and collation resolved. An element without
 * a name gets the name that MySQL would generate.
 */
public sealed interface ElementSpec {
  /**
   * A column.
   *
   * @param declared empty if the statement uses the name of a Spark type
   */
  record ColumnSpec(
      String name, DataType type, Optional<DeclaredType> declared, Attributes attributes)
      implements ElementSpec {
    DeclaredType declaredOrClosest() {
      return declared.orElseGet(() -> DeclaredType.closestTo(type));
    }

    /** Returns this column, or a column of bytes if it has or inherits the character set binary. */
    ColumnSpec inheriting(String ofTable) {
      if (!attributes.collation().orElse(ofTable).equals(MySqlCollations.OF_BYTES)
          || declared.filter(own -> own.isText() && !own.hasMembers()).isEmpty()) {
        return this;
      }
      String bytes = declared.get().name().replace("char", "binary").replace("text", "blob");
      DeclaredType binary = DeclaredType.named(bytes, declared.get().arguments().toArray());
      return new ColumnSpec(
          name, binary.sparkType().orElseThrow(), Optional.of(binary), attributes);
    }

    /** Returns the edits that give the column what Spark's column definitions cannot express. */
    List<SchemaEdit> edits(ZoneId zone) {
      DeclaredType closest = DeclaredType.closestTo(type);
      int digits = Objects.requireNonNullElse(declared.orElse(closest).timePrecision(), 0);
      return List.of(
          new SchemaEdit.SetMySqlType(
              name,
              declared
                  .filter(own -> !own.equals(closest) || TableMapping.appliesTo(own.stored()))
                  .map(DeclaredType::stored)),
          new SchemaEdit.SetOnUpdate(
              name,
              Optional.of(new OnUpdate(digits, zone)).filter(clause -> attributes.updatesTime())));
    }

    /** Gives the translated type of this column its own collation, or that of its table. */
    io.arrowraft.table.DataType collated(io.arrowraft.table.DataType translated, String ofTable) {
      if (!CollationCalls.isBinaryString(type)) {
        return translated;
      }
      return TextType.withCollation(
          translated,
          MySqlCollations.named(attributes.collation().orElse(ofTable)).map(Collation::name));
    }

    /** Like {@link #collated(io.arrowraft.table.DataType, String)}, for a whole column. */
    Column collated(Column translated, String ofTable) {
      return translated.withType(collated(translated.declared(), ofTable), translated.nullable());
    }

    /** Gives the translated column its default or its generation expression. */
    Column complete(Column translated, StoredValues values) {
      Optional<Expr> generatedAs = attributes.generatedAs();
      if (attributes.defaultValue().isPresent()
          && (attributes.autoIncrement() || generatedAs.isPresent())) {
        throw StoredValues.invalidDefault(translated.name(), null);
      } else if (generatedAs.isPresent()) {
        return values.generatedAs(translated, declaredOrClosest(), generatedAs.get());
      }
      return attributes
          .defaultValue()
          .map(value -> values.withDefault(translated, declaredOrClosest(), value))
          .orElse(translated);
    }

    Optional<CheckSpec> rangeCheck() {
      return declared
          .flatMap(own -> own.rangeCheck(name))
          .map(sql -> new CheckSpec(DeclaredType.rangeCheckName(name), sql));
    }
  }

  /**
   * The clauses that follow the type of a column.
   *
   * @param updatesTime whether the column has {@code ON UPDATE CURRENT_TIMESTAMP}
   */
  record Attributes(
      boolean nullable,
      Optional<Expr> defaultValue,
      Optional<Expr> generatedAs,
      boolean autoIncrement,
      boolean updatesTime,
      Optional<String> collation,
      Optional<String> comment) {}

  record PrimaryKeySpec(List<String> columns) implements ElementSpec {}

  /** An index. {@code descending} lists the columns that are declared with {@code DESC}. */
  record IndexSpec(
      Optional<String> name, boolean unique, List<String> columns, List<String> descending)
      implements ElementSpec {
    public IndexSpec(Optional<String> name, boolean unique, List<String> columns) {
      this(name, unique, columns, List.of());
    }
  }

  /** A check that the statement declares. */
  record ConditionSpec(Optional<String> name, Expr condition, boolean enforced)
      implements ElementSpec {}

  /** The check of a type's range, in Spark SQL. */
  record CheckSpec(String name, String condition) implements ElementSpec {}

  /**
   * A foreign key.
   *
   * @param indexName for the index that is created if none starts with the columns
   * @param parent the name as written
   */
  record ForeignKeySpec(
      Optional<String> name,
      Optional<String> indexName,
      List<String> columns,
      List<String> parent,
      List<String> parentColumns,
      TableConstraint.ReferentialActions actions)
      implements ElementSpec {}
}
