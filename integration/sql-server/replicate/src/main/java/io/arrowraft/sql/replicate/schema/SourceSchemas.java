package io.arrowraft.sql.replicate.schema;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.command.ddl.apply.DdlEffect;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.ColumnDeclaration;
import io.arrowraft.sql.parser.tree.ddl.ColumnType;
import io.arrowraft.sql.parser.tree.ddl.CreateTable;
import io.arrowraft.sql.parser.tree.ddl.DdlClause;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.ForeignKeyDeclaration;
import io.arrowraft.sql.parser.tree.ddl.TableElement;
import io.arrowraft.sql.replicate.source.SourceAddress;
import io.arrowraft.sql.replicate.source.SourceException;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.collation.Collation;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Translates the source's DDL. The methods throw a {@link TableException} if that is impossible.
 */
public final class SourceSchemas implements AutoCloseable {

  private final SqlEngine engine;
  private final SqlSession session;
  private final SourceAddress address;
  private final boolean mariaDb;
  private final Consumer<String> notes;
  private final Map<String, Function<byte[], String>> decoders = new HashMap<>();

  /** The treatment of the keys, defaults and checks that the SQL server does not support. */
  private enum Unsupported {
    OMIT,
    REJECT
  }

  /**
   * The effect of an alteration.
   *
   * @param rewritesRows whether the existing rows are invalid for the new table
   */
  public record Altered(SourceTable table, boolean rewritesRows) {}

  /**
   * @param notes receives each difference between a table and its replica
   */
  public SourceSchemas(SqlEngine engine, SourceServer server, Consumer<String> notes) {
    this.engine = engine;
    this.address = server.address();
    this.mariaDb = server.isMariaDb();
    this.notes = notes;
    this.session = engine.open(SqlAccounts.internalUser(), Dialect.MYSQL, "replicate", () -> {});
    session.execute("SET sql_mode = '', time_zone = '+00:00'");
  }

  /**
   * Translates a table's current definition, and omits the clauses that are not supported.
   *
   * @param widened see {@link TableException#unsignedColumn}
   */
  public SourceTable describe(SourceServer server, String table, Set<String> widened) {
    try {
      String sql = server.definition(table);
      return requireExactMembers(
          translating(
              () -> create(table, SourceDefinition.shownAs(sql), widened, Unsupported.OMIT)));
    } catch (SourceException failure) {
      if (failure.isUnreadableTable() || failure.isChangedTable()) {
        throw new TableException("%s", failure.getMessage());
      }
      throw failure;
    }
  }

  /** The source shows a 4-byte character in a member as "?", and the binlog has only positions. */
  private static SourceTable requireExactMembers(SourceTable table) {
    for (Column column : table.schema().columns()) {
      if (table.characterSets().getOrDefault(column.id(), "").matches("utf8mb4|utf16.*|utf32")
          && DeclaredType.of(column).members().stream().anyMatch(member -> member.contains("?"))) {
        throw new TableException(
            "a member of column %s has a question mark, or a character that the source shows as one. Change the column to VARCHAR",
            column.name());
      }
    }
    return table;
  }

  /** Translates a {@code CREATE TABLE} of the binlog. */
  public SourceTable create(String table, SourceDefinition definition) {
    requireUnambiguous(definition.statement().elements());
    return translating(() -> create(table, definition, Set.of(), Unsupported.REJECT));
  }

  private SourceTable create(
      String table, SourceDefinition source, Set<String> widened, Unsupported unsupported) {
    TableName name = new TableName(address.database(), table);
    source.requireSupported(name);
    Set<String> differences = new LinkedHashSet<>();
    DefinitionAdapter adapter = new DefinitionAdapter(mariaDb, widened, differences::add);
    CreateTable adapted = adapter.adapt(source);
    SupportedPart supported =
        switch (unsupported) {
          case OMIT -> SupportedPart.of(adapted, part -> effectOf(part, name, Optional.empty()));
          case REJECT -> new SupportedPart(effectOf(adapted, name, Optional.empty()), List.of());
        };
    TableSchema schema = supported.effect().schema();
    SourceTable result =
        new SourceTable(
            schema,
            source.characterSet(),
            characterSets(schema, source::characterSetOf),
            source.hasHiddenColumns(),
            source.inputsOfOmittedExpressions(schema),
            supported.omissions());
    requireExactCascades(result, adapter.replacesCollation());
    differences.addAll(supported.omissions());
    differences.addAll(supported.effect().warnings());
    if (result.schema().primaryKeyColumns().isEmpty() && result.schema().indexes().isEmpty()) {
      differences.add(
          "It has no key, so updates and deletes scan it. To avoid this: ALTER TABLE %s ADD row_id BIGINT AUTO_INCREMENT PRIMARY KEY INVISIBLE;"
              .formatted(SqlQuoting.identifier(table)));
    }
    differences.forEach(note -> notes.accept("Table " + table + ": " + note));
    return result;
  }

  /**
   * Translates an {@code ALTER TABLE}, {@code CREATE INDEX} or {@code DROP INDEX} of the binlog.
   *
   * @param strict whether the source would have rejected values that do not fit
   */
  public Altered alter(SourceTable before, AlterTable statement, boolean strict) {
    requireUnambiguous(statement.declaredElements());
    return translating(() -> alter(new Alteration(before, statement, strict)));
  }

  private Altered alter(Alteration alteration) {
    SourceTable before = alteration.before();
    AlterTable statement =
        mariaDb ? MariaDbDefaults.applyTo(alteration.statement()) : alteration.statement();
    DdlEffect effect =
        effectOf(statement, before.schema().tableName(), Optional.of(before.schema()));
    boolean rewrites =
        effect.rewritesRows()
            || effect.schema().columns().stream().anyMatch(alteration::hasUnknownValues);
    alteration.requireCertain(rewrites);
    SourceTable after =
        new SourceTable(
            effect.schema(),
            before.characterSet(),
            characterSets(
                effect.schema(),
                column -> before.characterSets().getOrDefault(column.id(), before.characterSet())),
            /* hiddenColumns= */ false,
            before.hiddenInputs(),
            before.omissions());
    // Only the source's whole definition shows whether a collation was replaced.
    requireExactCascades(after, !before.cascades().containsAll(after.cascades()));
    return new Altered(after, rewrites);
  }

  /**
   * A cascade must find the same children as in the source.
   *
   * @param replaced whether the comparison of bytes may stand for another collation
   */
  private static void requireExactCascades(SourceTable table, boolean replaced) {
    for (long id : table.cascades().stream().flatMap(key -> key.columnIds().stream()).toList()) {
      String set = table.characterSets().get(id);
      Optional<Collation> collation = table.schema().columnById(id).orElseThrow().collation();
      // This collation only approximates latin1_general_ci.
      if ((set != null && collation.isEmpty() && replaced)
          || ("latin1".equals(set)
              && collation.equals(Optional.of(Collation.UTF8MB4_0900_AS_CI)))) {
        throw new TableException(
            "a cascading foreign key depends on an unsupported collation. Use one of SHOW COLLATION");
      }
    }
  }

  /** Rejects the syntax whose meaning differs between the source and the SQL server. */
  private void requireUnambiguous(List<TableElement> elements) {
    for (ColumnDeclaration column : DdlClause.all(elements, ColumnDeclaration.class)) {
      if (column.attribute(ForeignKeyDeclaration.class).isPresent()) {
        throw new TableException("the source may ignore a REFERENCES clause");
      } else if (mariaDb && column.type().is(ColumnType.Name.JSON)) {
        throw new TableException("MariaDB stores JSON as a string");
      }
    }
  }

  /**
   * Returns the character sets of the string columns by id. Fails unless all columns can be
   * decoded.
   */
  private Map<Long, String> characterSets(TableSchema schema, Function<Column, String> ofColumn) {
    Map<Long, String> sets = new TreeMap<>();
    for (Column column : schema.columns()) {
      if (DeclaredType.of(column).sparkType().isEmpty()) {
        throw new TableException("column %s has an unsupported type", column.name());
      } else if (column.type().kind() == DataType.Kind.STRING) {
        sets.put(column.id(), ofColumn.apply(column));
        decoder(sets.get(column.id()));
      }
    }
    return sets;
  }

  private synchronized DdlEffect effectOf(
      DdlStatement statement, TableName name, Optional<TableSchema> before) {
    List<DdlEffect> result = new ArrayList<>();
    session.execute(
        "replicate",
        context -> {
          result.add(engine.ddl().effectOf(statement, name, before, context));
          return UpdateResult.NONE;
        });
    return result.get(0);
  }

  private static <T> T translating(Supplier<T> translation) {
    try {
      return translation.get();
    } catch (SqlException | IllegalArgumentException unsupported) {
      if (unsupported.getCause() instanceof ArrowraftException ofCluster
          && !(ofCluster instanceof InvalidRequestException)) {
        throw ofCluster;
      }
      throw new TableException("%s", unsupported.getMessage().replaceFirst("\\.$", ""));
    }
  }

  /** Returns the conversion of a table's rows. */
  public SourceValues valuesOf(SourceTable table) {
    return new SourceValues(table, this::decoder);
  }

  private synchronized Function<byte[], String> decoder(String characterSet) {
    return decoders.computeIfAbsent(
        characterSet,
        name ->
            switch (name) {
              case "utf8mb4", "utf8mb3", "ascii", "binary" -> strict(StandardCharsets.UTF_8);
              case "ucs2", "utf16" -> strict(StandardCharsets.UTF_16BE);
              case "utf16le" -> strict(StandardCharsets.UTF_16LE);
              case "utf32" -> strict(Charset.forName("UTF-32BE"));
              default -> singleByte(name);
            });
  }

  private static Function<byte[], String> strict(Charset charset) {
    return bytes -> {
      String text = new String(bytes, charset);
      if (text.indexOf(0xFFFD) >= 0 && !Arrays.equals(text.getBytes(charset), bytes)) {
        throw new TableException("a string is not valid %s", charset);
      }
      return text;
    };
  }

  /** Reads the mapping from the source, because it differs from Java's, even for latin1. */
  private Function<byte[], String> singleByte(String name) {
    try (SourceServer server = new SourceServer(address)) {
      if (!name.matches("\\w+")
          || !server.value("SHOW CHARACTER SET LIKE '" + name + "'").equals("1")) {
        throw new TableException(
            "character set %s is not supported. Run ALTER TABLE ... CONVERT TO CHARACTER SET utf8mb4",
            name);
      }
      String all =
          IntStream.range(0, 256).mapToObj("%02x"::formatted).collect(Collectors.joining());
      String characters =
          server.value("SELECT CONVERT(_%s X'%s' USING utf8mb4)".formatted(name, all));
      return bytes -> {
        char[] text = new char[bytes.length];
        for (int i = 0; i < text.length; i++) {
          text[i] = characters.charAt(bytes[i] & 0xFF);
        }
        return new String(text);
      };
    }
  }

  @Override
  public void close() {
    session.close();
  }
}
