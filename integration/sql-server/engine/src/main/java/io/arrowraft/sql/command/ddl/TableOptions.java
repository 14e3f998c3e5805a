package io.arrowraft.sql.command.ddl;

import static io.arrowraft.sql.command.ddl.DdlCommands.unsupported;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.TableSchema;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Parses and collects the table options of one statement in MySQL's syntax. */
final class TableOptions {
  /** The options that only configure the storage of a MySQL or MariaDB server. */
  private static final Set<String> STORAGE_OPTIONS =
      Set.of(
          """
          AUTOEXTEND_SIZE AVG_ROW_LENGTH CHECKSUM COMPRESSION DELAY_KEY_WRITE ENGINE_ATTRIBUTE
          INSERT_METHOD KEY_BLOCK_SIZE MAX_ROWS MIN_ROWS PACK_KEYS PAGE_CHECKSUM ROW_FORMAT
          SECONDARY_ENGINE_ATTRIBUTE STATS_AUTO_RECALC STATS_PERSISTENT STATS_SAMPLE_PAGES STORAGE
          TABLESPACE TABLE_CHECKSUM TRANSACTIONAL
          """
              .split("\\s+"));

  /** The engines whose tables hold the rows that are written to them. */
  private static final Set<String> ENGINES =
      Set.of("INNODB MYISAM MEMORY HEAP CSV ARCHIVE ARIA ROCKSDB NDB NDBCLUSTER".split(" "));

  private static final Set<String> OTHER_ENGINES =
      Set.of("BLACKHOLE", "FEDERATED", "MERGE", "MRG_MYISAM");
  private static final Set<String> UNSUPPORTED =
      Set.of("CONNECTION", "LOCATION", "SECONDARY_ENGINE", "STORED", "UNION", "USING");

  private static final long AUTO_INCREMENT_MAX = 999_999_999_999_999_999L;

  private final TokenCursor in;
  private final Consumer<String> warnings;
  private final Map<String, String> properties = new TreeMap<>();
  private Optional<String> characterSet = Optional.empty();
  private Optional<String> collation = Optional.empty();
  private Optional<Long> autoIncrement = Optional.empty();

  TableOptions(TokenCursor in, Consumer<String> warnings) {
    this.in = in;
    this.warnings = warnings;
  }

  /** Returns the table properties, which include the comment. */
  Map<String, String> properties() {
    return properties;
  }

  /** Returns the collation that the options declare, directly or by a character set. */
  Optional<String> collation() {
    return MySqlCollations.declared(characterSet, collation);
  }

  /** Returns the next value of the {@code AUTO_INCREMENT} column. */
  Optional<Long> autoIncrement() {
    return autoIncrement;
  }

  /** Consumes the options up to the next comma, and returns whether there were any. */
  boolean read() {
    boolean found = false;
    while (option() || partitioning()) {
      found = true;
    }
    return found;
  }

  private boolean option() {
    boolean isDefault = in.accept("DEFAULT");
    if (in.accept("CHARSET") || in.accept("CHARACTER", "SET") || in.accept("CHAR", "SET")) {
      characterSet = Optional.of(value());
      characterSet.flatMap(MySqlTypes::characterSetWarning).ifPresent(warnings);
    } else if (in.accept("COLLATE")) {
      collation = Optional.of(value());
    } else if (isDefault) {
      throw in.error("expected CHARACTER SET or COLLATE");
    } else if (in.accept("COMMENT")) {
      properties.put(TableSchema.COMMENT, value());
    } else if (in.accept("AUTO_INCREMENT")) {
      in.accept("=");
      autoIncrement = Optional.of(Math.max(1, in.integer()));
      if (autoIncrement.get() > AUTO_INCREMENT_MAX) {
        throw unsupported("An AUTO_INCREMENT value of more than 18 digits");
      }
    } else if (in.accept("ENGINE")) {
      engine(value());
    } else if (in.accept("ENCRYPTION")) {
      if (!value().equalsIgnoreCase("N")) {
        throw unsupported("ENCRYPTION");
      }
    } else if (in.accept("TBLPROPERTIES")) {
      properties(in, false).forEach((key, value) -> properties.put(key, value.orElseThrow()));
    } else if (UNSUPPORTED.contains(in.peek().keyword())) {
      throw unsupported("The table option " + in.peek().keyword());
    } else if (STORAGE_OPTIONS.contains(in.peek().keyword()) || in.peek(1).is("DIRECTORY")) {
      in.next();
      in.accept("DIRECTORY");
      in.accept("=");
      in.next();
    } else {
      return false;
    }
    return true;
  }

  private static void engine(String name) {
    String engine = name.toUpperCase(Locale.ROOT);
    if (OTHER_ENGINES.contains(engine)) {
      throw unsupported("The storage engine " + name);
    } else if (!ENGINES.contains(engine)) {
      throw SqlError.UNKNOWN_ENGINE.exception("Unknown storage engine '%s'", name);
    }
  }

  private boolean partitioning() {
    if (in.accept("PARTITION", "BY")) {
      in.accept("LINEAR");
      // RANGE and LIST also restrict the rows.
      if (!in.at("HASH") && !in.at("KEY")) {
        throw unsupported("PARTITION BY " + in.peek().keyword());
      }
      in.until("AS", "SELECT", "IGNORE", "REPLACE");
      warnings.accept("PARTITION BY is ignored: a table is split into regions automatically.");
      return true;
    }
    boolean clustered = in.accept("CLUSTER", "BY");
    if (!clustered && !in.accept("PARTITIONED", "BY")) {
      return false;
    }
    in.expect("(");
    Partitioning clause =
        new Partitioning(
            clustered ? Partitioning.Kind.CLUSTERED : Partitioning.Kind.PARTITIONED,
            in.commaSeparated(in::identifier));
    in.expect(")");
    properties.put(clause.kind().property(), clause.value());
    return true;
  }

  /** Parses a list of properties in parentheses. If they are {@code unset}, they have no values. */
  static Map<String, Optional<String>> properties(TokenCursor in, boolean unset) {
    Map<String, Optional<String>> properties = new TreeMap<>();
    in.expect("(");
    do {
      String name = in.peek().isName() ? String.join(".", in.qualifiedName()) : in.string();
      in.accept("=");
      properties.put(
          name,
          unset
              ? Optional.empty()
              : Optional.of(String.valueOf(SqlValue.ofLiteral(in.literal()).value())));
    } while (in.accept(","));
    in.expect(")");
    return properties;
  }

  private String value() {
    in.accept("=");
    return in.identifierOrString();
  }
}
