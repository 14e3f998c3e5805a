package io.arrowraft.sql.replicate.schema;

import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.command.ddl.apply.DdlEffect;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.tree.ddl.CheckDeclaration;
import io.arrowraft.sql.parser.tree.ddl.ColumnAttribute;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.CreateTable;
import io.arrowraft.sql.parser.tree.ddl.DefaultClause;
import io.arrowraft.sql.parser.tree.ddl.ForeignKeyDeclaration;
import io.arrowraft.sql.parser.tree.ddl.IndexDeclaration;
import io.arrowraft.sql.parser.tree.ddl.TableElement;
import io.arrowraft.sql.parser.tree.ddl.UnrecognizedClause;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The part of a {@code CREATE TABLE} that the SQL server accepts. For example, it lacks a {@code
 * FULLTEXT} index, and {@code g BLOB AS (compress(a))} is an ordinary column.
 *
 * @param omissions describes what is missing, and why
 */
record SupportedPart(DdlEffect effect, List<String> omissions) {
  /** Finds the part by trying statements. {@code engine} fails for one that it does not support. */
  static SupportedPart of(CreateTable statement, Function<CreateTable, DdlEffect> engine) {
    try {
      return new SupportedPart(engine.apply(statement), List.of());
    } catch (SqlException unsupported) {
      return search(
          statement.elements(),
          chosen -> engine.apply(statement.with(List.copyOf(chosen), statement.options())));
    }
  }

  /** Starts with the types of the columns and the primary key, and adds one element at a time. */
  private static SupportedPart search(
      List<TableElement> elements, Function<Collection<TableElement>, DdlEffect> engine) {
    SortedMap<Integer, TableElement> chosen = essentials(elements);
    DdlEffect effect = engine.apply(chosen.values());
    List<String> omissions = new ArrayList<>();
    for (int position = 0; position < elements.size(); position++) {
      TableElement element = elements.get(position);
      if (element.equals(chosen.get(position))) {
        continue;
      }
      SortedMap<Integer, TableElement> extended = new TreeMap<>(chosen);
      extended.put(position, element);
      try {
        effect = engine.apply(extended.values());
        chosen = extended;
      } catch (SqlException unsupported) {
        if (changesRows(element)) {
          throw unsupported;
        }
        omissions.add(describeOmission(element) + " " + unsupported.getMessage());
      }
    }
    return new SupportedPart(effect, List.copyOf(omissions));
  }

  /** Returns what is needed to store the rows, by its position among the elements. */
  private static SortedMap<Integer, TableElement> essentials(List<TableElement> elements) {
    SortedMap<Integer, TableElement> essentials = new TreeMap<>();
    for (int position = 0; position < elements.size(); position++) {
      TableElement element = elements.get(position);
      if (element instanceof ColumnDeclaration column) {
        essentials.put(
            position,
            column.withAttributes(
                column.attributes().stream()
                    .takeWhile(attribute -> !followsType(attribute))
                    .toList()));
      } else if (element instanceof IndexDeclaration index
          && index.kind() == IndexDeclaration.Kind.PRIMARY) {
        essentials.put(position, index);
      }
    }
    return essentials;
  }

  /**
   * {@code SHOW CREATE TABLE} prints these attributes after the attributes that affect stored
   * values.
   */
  private static boolean followsType(ColumnAttribute attribute) {
    return attribute instanceof DefaultClause
        || attribute instanceof ColumnAttribute.Generated
        || attribute instanceof ColumnAttribute.OnUpdate
        || attribute instanceof CheckDeclaration
        || attribute instanceof CommentClause;
  }

  /** The binlog lacks the changes of a cascade, so its foreign key cannot be omitted. */
  private static boolean changesRows(TableElement element) {
    Set<ForeignKeyDeclaration.Action> cascading =
        Set.of(ForeignKeyDeclaration.Action.CASCADE, ForeignKeyDeclaration.Action.SET_NULL);
    return element instanceof ForeignKeyDeclaration key
        && (cascading.contains(key.references().onDelete())
            || cascading.contains(key.references().onUpdate()));
  }

  private static String describeOmission(TableElement element) {
    if (element instanceof ColumnDeclaration column) {
      return "Column %s has its values, but not its default, expression or check."
          .formatted(column.name());
    } else if (element instanceof IndexDeclaration index) {
      String kind =
          index.kind() == IndexDeclaration.Kind.NON_UNIQUE ? "KEY" : index.kind() + " KEY";
      return named(kind, index.name()) + " is omitted.";
    } else if (element instanceof CheckDeclaration check) {
      return named("CHECK", check.name()) + " " + check.condition().sql() + " is omitted.";
    } else if (element instanceof ForeignKeyDeclaration key) {
      return named("FOREIGN KEY", key.name()) + " is omitted.";
    }
    return ((UnrecognizedClause) element).sql() + " is omitted.";
  }

  private static String named(String kind, Optional<String> name) {
    return name.map(given -> kind + " " + SqlQuoting.identifier(given)).orElse(kind);
  }
}
