package io.arrowraft.sql.replicate.schema;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.command.ddl.DdlEffect;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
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
import java.util.SortedMap;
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
      String definition = server.definition(table);
      return requireExactMembers(
          translating(
              () ->
                  create(
                      table, SqlText.parse(definition), MySqlCollations.DEFAULT, widened, true)));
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
  public SourceTable create(String table, SqlText text, String databaseCollation) {
    return translating(() -> create(table, unambiguous(text), databaseCollation, Set.of(), false));
  }

  private SourceTable create(
      String table, SqlText text, String inherited, Set<String> widened, boolean lenient) {
    Set<String> differences = new LinkedHashSet<>();
    CreateTable create = new CreateTable(text, mariaDb, inherited, widened, differences);
    TableName name = new TableName(address.database(), table);
    create.requireSupported(Token.quoteName(name.namespace()) + "." + Token.quoteName(table));
    Set<String> omissions = new LinkedHashSet<>();
    DdlEffect effect;
    try {
      effect =
          effectOf(
              create.statement(create.elements().stream().map(create::adapt).toList()),
              name,
              Optional.empty());
    } catch (SqlException unsupported) {
      if (!lenient) {
        throw unsupported;
      }
      effect = supportedPart(create, name, omissions);
      differences.addAll(omissions);
    }
    SourceTable result =
        withCharacterSets(
            effect.schema(),
            create.characterSet(),
            column -> create.characterSetOf(column.name()),
            create.hasHiddenColumns(),
            create.inputsOfOmittedExpressions(effect.schema()),
            List.copyOf(omissions));
    requireExactCascades(result, create.replacesCollation());
    differences.addAll(effect.warnings());
    if (result.schema().primaryKeyColumns().isEmpty() && result.schema().indexes().isEmpty()) {
      differences.add(
          "It has no key, so updates and deletes scan it. To avoid this: ALTER TABLE %s ADD row_id BIGINT AUTO_INCREMENT PRIMARY KEY INVISIBLE;"
              .formatted(Token.quoteName(table)));
    }
    differences.forEach(note -> notes.accept("Table " + table + ": " + note));
    return result;
  }

  /** Starts with the types of the columns and the primary key, and adds one element at a time. */
  private DdlEffect supportedPart(CreateTable create, TableName name, Set<String> omissions) {
    List<Clause> elements = create.elements();
    SortedMap<Integer, String> chosen = new TreeMap<>();
    for (int i = 0; i < elements.size(); i++) {
      Clause element = elements.get(i);
      if (element.isColumn() || element.token(0).is("PRIMARY")) {
        chosen.put(
            i, create.adapt(element.before("DEFAULT", "GENERATED", "ON", "CHECK", "COMMENT")));
      }
    }
    DdlEffect effect =
        effectOf(create.statement(List.copyOf(chosen.values())), name, Optional.empty());
    for (int i = 0; i < elements.size(); i++) {
      Clause element = elements.get(i);
      SortedMap<Integer, String> extended = new TreeMap<>(chosen);
      extended.put(i, create.adapt(element));
      try {
        effect =
            extended.equals(chosen)
                ? effect
                : effectOf(
                    create.statement(List.copyOf(extended.values())), name, Optional.empty());
        chosen = extended;
      } catch (SqlException unsupported) {
        if (element.has("FOREIGN") && element.has("CASCADE", "NULL")) {
          throw unsupported;
        }
        omissions.add(
            (element.isColumn()
                    ? "Column %s has its values, but not its default, expression or check. %s"
                    : "%s is omitted. %s")
                .formatted(
                    element.isColumn() ? element.token(0).text() : element,
                    unsupported.getMessage()));
      }
    }
    return effect;
  }

  /**
   * Translates an {@code ALTER TABLE}, {@code CREATE INDEX} or {@code DROP INDEX} of the binlog.
   *
   * @param strict whether the source would have rejected values that do not fit
   */
  public Altered alter(SourceTable before, SqlText text, boolean strict) {
    return translating(
        () -> {
          Alteration statement =
              new Alteration(before, new Clause(unambiguous(text), text.tokens()), strict);
          DdlEffect effect =
              effectOf(
                  mariaDb ? statement.withDefaultsOfMariaDb() : text,
                  before.schema().tableName(),
                  Optional.of(before.schema()));
          boolean rewrites =
              effect.rewritesRows()
                  || effect.schema().columns().stream().anyMatch(statement::hasUnknownValues);
          statement.requireCertain(rewrites);
          SourceTable after =
              withCharacterSets(
                  effect.schema(),
                  before.characterSet(),
                  column -> before.characterSets().getOrDefault(column.id(), before.characterSet()),
                  false,
                  before.hiddenInputs(),
                  before.omissions());
          // Only the source's whole definition shows whether a collation was replaced.
          requireExactCascades(after, !before.cascades().containsAll(after.cascades()));
          return new Altered(after, rewrites);
        });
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
  private SqlText unambiguous(SqlText text) {
    Clause all = new Clause(text, text.tokens());
    if (all.count("REFERENCES") > all.count("FOREIGN")) {
      throw new TableException("the source may ignore a REFERENCES clause");
    } else if (mariaDb && all.has("JSON")) {
      throw new TableException("MariaDB stores JSON as a string");
    }
    return text;
  }

  private SourceTable withCharacterSets(
      TableSchema schema,
      String inherited,
      Function<Column, String> ofColumn,
      boolean hiddenColumns,
      Set<Long> hiddenInputs,
      List<String> omissions) {
    Map<Long, String> sets = new TreeMap<>();
    for (Column column : schema.columns()) {
      if (DeclaredType.of(column).sparkType().isEmpty()) {
        throw new TableException("column %s has an unsupported type", column.name());
      } else if (column.type().kind() == DataType.Kind.STRING) {
        sets.put(column.id(), ofColumn.apply(column));
        decoder(sets.get(column.id()));
      }
    }
    return new SourceTable(schema, inherited, sets, hiddenColumns, hiddenInputs, omissions);
  }

  private synchronized DdlEffect effectOf(
      SqlText text, TableName name, Optional<TableSchema> before) {
    List<DdlEffect> result = new ArrayList<>();
    session.execute(
        "replicate",
        context -> {
          result.add(engine.ddl().effectOf(text, name, before, context));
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
              case Clause.UTF8, "utf8mb3", "ascii", "binary" -> strict(StandardCharsets.UTF_8);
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
