package io.arrowraft.sql.replicate.schema;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.tree.ddl.CharacterSetClause;
import io.arrowraft.sql.parser.tree.ddl.CollateClause;
import io.arrowraft.sql.parser.tree.ddl.ColumnAttribute;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.ColumnType;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.CreateTable;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import io.arrowraft.sql.parser.tree.ddl.IndexDeclaration;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.TableElement;
import io.arrowraft.sql.parser.tree.ddl.VisibilityClause;
import io.arrowraft.table.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Rewrites one {@code CREATE TABLE} of the source to the types and collations that exist here, and
 * notes each difference. For example, {@code g POINT SRID 0 INVISIBLE} becomes {@code g LONGBLOB}.
 */
final class DefinitionAdapter {
  /** The SQL server has a collation that equals the default of each of these. */
  private static final Set<String> KNOWN_CHARACTER_SETS =
      Set.of(
          "ascii", "binary", "latin1", "ucs2", "utf16", "utf16le", "utf32", "utf8mb3", "utf8mb4");

  private final boolean mariaDb;
  private final Set<String> widened;
  private final Consumer<String> notes;
  private boolean replacesCollation;

  /**
   * @param widened the unsigned columns that become {@code DECIMAL(20,0)}
   * @param notes receives the differences from the source
   */
  DefinitionAdapter(boolean mariaDb, Set<String> widened, Consumer<String> notes) {
    this.mariaDb = mariaDb;
    this.widened = widened;
    this.notes = notes;
  }

  CreateTable adapt(SourceDefinition source) {
    CreateTable statement = source.statement();
    return statement.with(
        statement.elements().stream().map(this::element).toList(),
        options(statement.options(), source.databaseCollation()));
  }

  /** Returns whether {@link #adapt} has replaced a collation by the comparison of bytes. */
  boolean replacesCollation() {
    return replacesCollation;
  }

  /** Keeps the counter, the comment and the collation, but not the options for storage. */
  private List<SchemaOption> options(List<SchemaOption> declared, String databaseCollation) {
    List<SchemaOption> kept = new ArrayList<>();
    DdlClause.last(declared, SchemaOption.AutoIncrement.class).ifPresent(kept::add);
    DdlClause.last(declared, CommentClause.class).ifPresent(kept::add);
    Optional<CharacterSetClause> characterSet = DdlClause.last(declared, CharacterSetClause.class);
    Optional<CollateClause> collation = DdlClause.last(declared, CollateClause.class);
    if (characterSet.isPresent() && collation.isEmpty()) {
      kept.add(characterSet.get());
      defaultCollation(DeclaredCharacterSets.ofName(characterSet.get().name()))
          .ifPresent(kept::add);
    } else if (collation.isEmpty() && databaseCollation.isEmpty()) {
      throw new TableException("the default collation of the database has changed");
    } else {
      kept.add(supported(collation.orElse(new CollateClause(databaseCollation))));
    }
    return kept;
  }

  private TableElement element(TableElement element) {
    if (element instanceof ColumnDeclaration column) {
      return new ColumnDeclaration(column.name(), type(column), attributes(column));
    } else if (element instanceof IndexDeclaration index) {
      List<IndexDeclaration.Part> parts =
          index.kind() == IndexDeclaration.Kind.PRIMARY
              ? index.parts().stream().map(this::withoutPrefix).toList()
              : index.parts();
      return new IndexDeclaration(index.kind(), index.name(), parts, visible(index.options()));
    }
    return element;
  }

  private ColumnType type(ColumnDeclaration column) {
    if (widened.contains(column.name())) {
      notes.accept(
          "Column %s is a DECIMAL(20,0), because its values exceed a signed BIGINT."
              .formatted(column.name()));
      return ColumnType.Scalar.decimal(20, 0);
    } else if (column.type() instanceof ColumnType.Spatial) {
      notes.accept(
          "Column %s is a LONGBLOB with the SRID and the WKB of each geometry."
              .formatted(column.name()));
      return ColumnType.Scalar.of(ColumnType.Name.LONGBLOB);
    } else if (column.type() instanceof ColumnType.Scalar scalar
        && scalar.is(ColumnType.Name.DECIMAL)) {
      DeclaredType decimal =
          DeclaredType.named("decimal", scalar.size().orElse(0), scalar.scale().orElse(0));
      if (decimal.isWideDecimal()) {
        notes.accept(
            "Column %s holds only the values of a %s."
                .formatted(column.name(), decimal.sparkType().orElseThrow().sql()));
      }
    }
    return column.type();
  }

  private List<ColumnAttribute> attributes(ColumnDeclaration column) {
    List<ColumnAttribute> adapted = new ArrayList<>();
    if (column.attribute(CollateClause.class).isEmpty()
        && !column.attributes().contains(ColumnAttribute.Flag.BINARY)) {
      DeclaredCharacterSets.of(column).stream()
          .findFirst()
          .flatMap(this::defaultCollation)
          .ifPresent(adapted::add);
    }
    for (ColumnAttribute attribute : visible(column.attributes())) {
      if (attribute instanceof CollateClause collation) {
        adapted.add(supported(collation));
      } else if (!(attribute instanceof ColumnAttribute.Srid)) {
        adapted.add(attribute);
      }
    }
    return adapted;
  }

  private <T extends DdlClause> List<T> visible(List<T> clauses) {
    List<T> kept = new ArrayList<>(clauses);
    if (kept.removeIf(clause -> clause == VisibilityClause.INVISIBLE)) {
      notes.accept("Invisible columns and indexes are visible.");
    }
    return kept;
  }

  private IndexDeclaration.Part withoutPrefix(IndexDeclaration.Part part) {
    if (part instanceof IndexDeclaration.ColumnPart column && column.prefixLength().isPresent()) {
      notes.accept("The primary key consists of whole columns instead of prefixes.");
      return new IndexDeclaration.ColumnPart(
          column.column(), OptionalInt.empty(), column.descending());
    }
    return part;
  }

  private CollateClause supported(CollateClause collation) {
    try {
      MySqlCollations.named(collation.name());
      return collation;
    } catch (SqlException unknown) {
      return bytewiseInsteadOf("Collation " + collation.name());
    }
  }

  /** Returns a clause if the SQL server would choose another default than the source. */
  private Optional<CollateClause> defaultCollation(String characterSet) {
    if (!KNOWN_CHARACTER_SETS.contains(characterSet)) {
      return Optional.of(bytewiseInsteadOf("The default collation of " + characterSet));
    } else if (mariaDb && characterSet.equals(DeclaredCharacterSets.UTF8MB4)) {
      return Optional.of(new CollateClause(Collation.UTF8MB4_GENERAL_CI.sqlName()));
    }
    return Optional.empty();
  }

  /** The comparison of bytes never makes distinct keys equal. */
  private CollateClause bytewiseInsteadOf(String collation) {
    replacesCollation = true;
    notes.accept(collation + " is not supported, so strings are compared by their bytes.");
    return new CollateClause(MySqlCollations.BINARY);
  }
}
