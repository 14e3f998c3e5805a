package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AlterAction;
import io.arrowraft.sql.parser.tree.ddl.AlterDatabase;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.CommentClause;
import io.arrowraft.sql.parser.tree.ddl.CreateDatabase;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.DdlVerb;
import io.arrowraft.sql.parser.tree.ddl.DropDatabase;
import io.arrowraft.sql.parser.tree.ddl.OtherObjectDdl;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.StoredProgramDdl;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Parses a DDL statement. It determines the verb and the object, and delegates the larger grammars.
 */
final class DdlParser {
  private static final Set<String> ACCOUNT_AND_SESSION_OBJECTS = Set.of("USER", "ROLE", "PREPARE");

  /** The property in which a database stores its comment. */
  private static final String COMMENT_PROPERTY = "comment";

  private final DdlReader reader;
  private final TokenCursor in;
  private final SchemaOptionParser options;
  private final TableDdlParser tables;
  private final MaintenanceDdlParser maintenance;

  private DdlParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
    this.options = new SchemaOptionParser(reader);
    this.tables = new TableDdlParser(reader);
    this.maintenance = new MaintenanceDdlParser(reader);
  }

  /** Returns whether a DDL statement starts at the cursor. */
  static boolean isAt(TokenCursor in) {
    return switch (in.peek().keyword()) {
      case "CREATE", "ALTER", "DROP", "RENAME" ->
          !ACCOUNT_AND_SESSION_OBJECTS.contains(in.peek(in.peek(1).is("OR") ? 3 : 1).keyword());
      case "TRUNCATE", "COMMENT", "ANALYZE", "CALL" -> true;
      case "REPLACE" -> in.peek(1).is("TABLE");
      case "SHOW" -> in.peek(1).is("PARTITIONS");
      default -> false;
    };
  }

  /** Parses a client's statement, for which {@link #isAt} is true. */
  static DdlStatement parse(SqlText text) {
    if (text.placeholders() > 0) {
      throw SqlError.UNSUPPORTED.exception(
          "A DDL statement cannot have placeholders. Use literals.");
    }
    return parse(new DdlReader(new TokenCursor(text), DdlReader.Origin.CLIENT));
  }

  static DdlStatement parse(DdlReader reader) {
    DdlStatement statement = new DdlParser(reader).statement();
    reader.cursor().expectEnd();
    return statement;
  }

  private DdlStatement statement() {
    return switch (in.next().keyword()) {
      case "CREATE" -> create();
      case "REPLACE" -> tables.create(CreateMode.REPLACE);
      case "ALTER" -> alter();
      case "DROP" -> drop();
      case "RENAME" -> tables.rename();
      case "COMMENT" -> commentOn();
      case "TRUNCATE" -> maintenance.truncate();
      case "ANALYZE" -> maintenance.analyze();
      case "CALL" -> maintenance.call();
      case "SHOW" -> maintenance.showPartitions();
      default -> throw in.error("expected a DDL statement");
    };
  }

  private DdlStatement create() {
    CreateMode mode = in.accept("OR", "REPLACE") ? CreateMode.CREATE_OR_REPLACE : CreateMode.CREATE;
    // Only MariaDB has CREATE OR REPLACE DATABASE.
    if ((!mode.replaces() || reader.isFromOtherServer()) && acceptDatabase()) {
      return new CreateDatabase(reader.ifNotExists(mode), in.identifier(), options.ofDatabase());
    } else if (tables.atTable()) {
      return tables.create(mode);
    } else if (in.at("INDEX") || in.peek(1).is("INDEX")) {
      return tables.createIndex();
    }
    skipAlgorithmAndDefiner();
    return ViewDdlParser.isAt(in)
        ? new ViewDdlParser(reader).create(mode)
        : otherObject(DdlVerb.CREATE);
  }

  private DdlStatement alter() {
    if (acceptDatabase()) {
      Optional<String> name =
          options.atDatabaseOption() ? Optional.empty() : Optional.of(in.identifier());
      return new AlterDatabase(name, options.ofDatabase());
    }
    reader.acceptOfMariaDb("ONLINE");
    if (in.at("TABLE") || in.at("IGNORE", "TABLE")) {
      return new AlterTableParser(reader).statement();
    }
    skipAlgorithmAndDefiner();
    return ViewDdlParser.isAt(in) ? new ViewDdlParser(reader).alter() : otherObject(DdlVerb.ALTER);
  }

  private DdlStatement drop() {
    if (acceptDatabase()) {
      boolean ifExists = in.accept("IF", "EXISTS");
      String name = in.identifier();
      return new DropDatabase(
          name,
          ifExists,
          reader.acceptOneOf(DropDatabase.Behavior.class).orElse(DropDatabase.Behavior.CASCADE));
    } else if (tables.atTable()) {
      return tables.drop();
    } else if (in.at("INDEX")) {
      return tables.dropIndex();
    }
    return in.at("VIEW") ? new ViewDdlParser(reader).drop() : otherObject(DdlVerb.DROP);
  }

  /** Parses {@code COMMENT ON TABLE t IS 'text'} as the equivalent {@code ALTER} statement. */
  private DdlStatement commentOn() {
    in.expect("ON");
    if (acceptDatabase()) {
      String database = in.identifier();
      in.expect("IS");
      SchemaOption comment =
          in.accept("NULL")
              ? new SchemaOption.UnsetProperty(COMMENT_PROPERTY)
              : new CommentClause(in.string());
      return new AlterDatabase(Optional.of(database), List.of(comment));
    }
    in.expect("TABLE");
    QualifiedName table = reader.name();
    in.expect("IS");
    SchemaOption comment = new CommentClause(in.accept("NULL") ? "" : in.string());
    return new AlterTable(table, List.of(new AlterAction.SetOptions(List.of(comment))));
  }

  private boolean acceptDatabase() {
    return in.accept("DATABASE") || in.accept("SCHEMA") || in.accept("NAMESPACE");
  }

  /** Skips {@code ALGORITHM = MERGE DEFINER = 'ann'@'%'}. */
  private void skipAlgorithmAndDefiner() {
    if (in.accept("ALGORITHM", "=")) {
      in.expectAny("UNDEFINED", "MERGE", "TEMPTABLE");
    }
    if (in.accept("DEFINER", "=")) {
      in.identifierOrString();
      in.until("SQL", "VIEW", "TRIGGER", "PROCEDURE", "FUNCTION", "EVENT", "PACKAGE");
    }
  }

  private DdlStatement otherObject(DdlVerb verb) {
    in.acceptAny("AGGREGATE", "GLOBAL");
    if (in.accept("TEMPORARY", "VIEW") || in.accept("TEMP", "VIEW")) {
      in.rest();
      return new OtherObjectDdl(verb, OtherObjectDdl.Kind.TEMPORARY_VIEW);
    }
    in.accept("TEMPORARY");
    Optional<StoredProgramDdl.Kind> program = reader.acceptOneOf(StoredProgramDdl.Kind.class);
    if (program.isPresent()) {
      return storedProgram(verb, program.get());
    }
    OtherObjectDdl.Kind kind =
        reader
            .acceptOneOf(OtherObjectDdl.Kind.class)
            .orElseThrow(() -> in.error("expected DATABASE, TABLE, VIEW or INDEX"));
    in.rest();
    return new OtherObjectDdl(verb, kind);
  }

  private StoredProgramDdl storedProgram(DdlVerb verb, StoredProgramDdl.Kind kind) {
    if (kind == StoredProgramDdl.Kind.PACKAGE) {
      in.accept("BODY");
    }
    if (!in.accept("IF", "EXISTS")) {
      in.accept("IF", "NOT", "EXISTS");
    }
    QualifiedName name = reader.name();
    Optional<QualifiedName> table = Optional.empty();
    if (verb == DdlVerb.CREATE && kind == StoredProgramDdl.Kind.TRIGGER) {
      in.expectAny("BEFORE", "AFTER");
      in.until("ON");
      in.expect("ON");
      table = Optional.of(reader.name());
    }
    in.rest();
    return new StoredProgramDdl(verb, kind, name, table);
  }
}
