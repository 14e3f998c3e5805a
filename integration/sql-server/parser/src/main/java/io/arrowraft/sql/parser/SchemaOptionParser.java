package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.ddl.CharacterSetClause;
import io.arrowraft.sql.parser.tree.ddl.CollateClause;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.StorageClause;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Parses the options of databases and tables. */
final class SchemaOptionParser {
  private static final Set<String> TABLE_STORAGE =
      Set.of(
          """
          AUTOEXTEND_SIZE AVG_ROW_LENGTH CHECKSUM COMPRESSION DELAY_KEY_WRITE ENGINE_ATTRIBUTE
          INSERT_METHOD KEY_BLOCK_SIZE MAX_ROWS MIN_ROWS PACK_KEYS PAGE_CHECKSUM PASSWORD ROW_FORMAT
          SECONDARY_ENGINE_ATTRIBUTE STATS_AUTO_RECALC STATS_PERSISTENT STATS_SAMPLE_PAGES STORAGE
          TABLESPACE TABLE_CHECKSUM TRANSACTIONAL
          """
              .split("\\s+"));

  private static final Set<String> ELEMENT_STORAGE =
      Set.of(
          "COLUMN_FORMAT",
          "STORAGE",
          "KEY_BLOCK_SIZE",
          "ENGINE_ATTRIBUTE",
          "SECONDARY_ENGINE_ATTRIBUTE");

  private static final Set<String> DATABASE_OPTION_STARTS =
      Set.of("DEFAULT", "CHARACTER", "CHARSET", "COLLATE", "READ");

  private final DdlReader reader;
  private final TokenCursor in;

  SchemaOptionParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
  }

  /** Returns whether {@code ALTER DATABASE} continues with an option instead of a name. */
  boolean atDatabaseOption() {
    return DATABASE_OPTION_STARTS.contains(in.peek().keyword()) || in.peek(1).is("=");
  }

  /** Parses the rest of {@code CREATE DATABASE} or {@code ALTER DATABASE}. */
  List<SchemaOption> ofDatabase() {
    List<SchemaOption> options = new ArrayList<>();
    while (!in.atEnd()) {
      options.addAll(tolerating(this::databaseOption));
    }
    return options;
  }

  private List<SchemaOption> databaseOption() {
    in.accept("DEFAULT");
    if (in.peek(1).is("PROPERTIES") || in.peek(1).is("DBPROPERTIES")) {
      boolean unset = in.expectAny("WITH", "SET", "UNSET").equals("UNSET");
      in.next();
      return reader.list(unset ? this::unsetProperty : this::setProperty);
    } else if (in.accept("COLLATION")) {
      return List.of(new CollateClause(value()));
    } else if (in.accept("SET", "LOCATION")) {
      return List.of(skipValueOf(SchemaOption.Feature.LOCATION));
    }
    return List.of(commonOption().orElseThrow(() -> in.error("expected a database option")));
  }

  /** Parses one option of {@code CREATE TABLE}. {@code TBLPROPERTIES} has a node for each entry. */
  List<SchemaOption> expectTableOption() {
    return tolerating(
        () ->
            in.at("TBLPROPERTIES")
                ? tableProperties()
                : List.of(
                    tableOption()
                        .orElseThrow(() -> in.error("expected a table option or a query"))));
  }

  /** Parses the options of {@code ALTER TABLE} up to the next comma. There may be none. */
  List<SchemaOption> ofAlteredTable() {
    List<SchemaOption> options = new ArrayList<>(reader.repeated(this::tableOption));
    while (in.at("TBLPROPERTIES") || in.at("SET") || in.at("UNSET")) {
      options.addAll(tableProperties());
      options.addAll(reader.repeated(this::tableOption));
    }
    return options;
  }

  /** Options have no separator, so an unknown one is taken to be a word with an optional value. */
  private List<SchemaOption> tolerating(Supplier<List<SchemaOption>> option) {
    int start = in.position();
    try {
      return option.get();
    } catch (SqlException failure) {
      in.seek(start + 1);
      if (reader.isFromOtherServer() && (in.at("=") || in.at("("))) {
        skipValue();
      }
      return List.of(reader.unrecognizedFrom(start, failure));
    }
  }

  private Optional<SchemaOption> tableOption() {
    if (in.accept("DEFAULT")) {
      return Optional.of(
          characterSetOrCollation()
              .orElseThrow(() -> in.error("expected CHARACTER SET or COLLATE")));
    } else if (in.accept("ENGINE")) {
      return Optional.of(new SchemaOption.Engine(value()));
    } else if (in.accept("AUTO_INCREMENT")) {
      return Optional.of(autoIncrement());
    } else if (in.at("PARTITION", "BY")) {
      return Optional.of(new PartitionParser(reader).scheme());
    } else if (in.accept("PARTITIONED", "BY")) {
      return Optional.of(new SchemaOption.PartitionedBy(reader.list(in::identifier)));
    } else if (in.accept("CLUSTER", "BY")) {
      return Optional.of(new SchemaOption.ClusterBy(reader.list(in::identifier)));
    } else if (in.at("DATA", "DIRECTORY") || in.at("INDEX", "DIRECTORY")) {
      return Optional.of(
          new StorageClause(in.next().keyword() + " " + in.next().keyword(), value()));
    }
    return commonOption().or(() -> storage(TABLE_STORAGE));
  }

  /** The value of a {@code BIGINT UNSIGNED} column can exceed a {@code long}. */
  private SchemaOption autoIncrement() {
    in.accept("=");
    if (in.peek().kind() != Token.Kind.NUMBER || !in.peek().text().matches("[0-9]{1,20}")) {
      throw in.error("expected an integer");
    }
    return new SchemaOption.AutoIncrement(new BigInteger(in.next().text()));
  }

  private Optional<SchemaOption> commonOption() {
    if (in.accept("COMMENT")) {
      return Optional.of(new CommentClause(value()));
    } else if (in.accept("ENCRYPTION")) {
      return Optional.of(new SchemaOption.Encryption(!value().equalsIgnoreCase("N")));
    }
    return characterSetOrCollation()
        .or(() -> reader.acceptOneOf(SchemaOption.Feature.class).map(this::skipValueOf));
  }

  private SchemaOption skipValueOf(SchemaOption.Feature feature) {
    if (feature != SchemaOption.Feature.START_TRANSACTION
        && feature != SchemaOption.Feature.WITH_SYSTEM_VERSIONING) {
      skipValue();
    }
    return feature;
  }

  Optional<SchemaOption> characterSetOrCollation() {
    if (acceptCharacterSet()) {
      return Optional.of(new CharacterSetClause(value()));
    }
    return in.accept("COLLATE") ? Optional.of(new CollateClause(value())) : Optional.empty();
  }

  boolean acceptCharacterSet() {
    return in.accept("CHARSET") || in.accept("CHARACTER", "SET") || in.accept("CHAR", "SET");
  }

  /** Parses a clause of a column or an index, such as {@code COLUMN_FORMAT FIXED}. */
  Optional<StorageClause> storageOfElement() {
    return storage(ELEMENT_STORAGE);
  }

  private Optional<StorageClause> storage(Set<String> names) {
    if (!names.contains(in.peek().keyword())) {
      return Optional.empty();
    }
    String name = in.next().keyword();
    in.accept("=");
    return Optional.of(new StorageClause(name, in.next().text()));
  }

  /** Parses {@code [SET] TBLPROPERTIES ('team' = 'a')} or {@code UNSET TBLPROPERTIES ('team')}. */
  List<SchemaOption> tableProperties() {
    boolean unset = in.acceptAny("SET", "UNSET").equals("UNSET");
    in.expect("TBLPROPERTIES");
    in.accept("IF", "EXISTS");
    return reader.list(unset ? this::unsetProperty : this::setProperty);
  }

  private SchemaOption setProperty() {
    String name = propertyName();
    in.accept("=");
    return new SchemaOption.SetProperty(name, reader.constant());
  }

  private SchemaOption unsetProperty() {
    return new SchemaOption.UnsetProperty(propertyName());
  }

  private String propertyName() {
    return in.peek().isName() ? reader.name().toString() : in.string();
  }

  private String value() {
    in.accept("=");
    return in.identifierOrString();
  }

  private void skipValue() {
    in.accept("=");
    if (in.at("(")) {
      in.parenthesized();
    } else {
      in.next();
    }
  }
}
