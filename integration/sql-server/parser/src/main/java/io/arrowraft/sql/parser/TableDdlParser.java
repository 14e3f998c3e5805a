package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.CreateIndex;
import io.arrowraft.sql.parser.tree.ddl.CreateMode;
import io.arrowraft.sql.parser.tree.ddl.CreateTable;
import io.arrowraft.sql.parser.tree.ddl.CreateTableLike;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import io.arrowraft.sql.parser.tree.ddl.DropIndex;
import io.arrowraft.sql.parser.tree.ddl.DropTables;
import io.arrowraft.sql.parser.tree.ddl.IndexDeclaration;
import io.arrowraft.sql.parser.tree.ddl.IndexOption;
import io.arrowraft.sql.parser.tree.ddl.RenameTables;
import io.arrowraft.sql.parser.tree.ddl.SchemaOption;
import io.arrowraft.sql.parser.tree.ddl.TableElement;
import io.arrowraft.sql.parser.tree.ddl.TableLifetime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the statements that create, drop and rename tables and indexes. Each method starts after
 * the verb.
 */
final class TableDdlParser {
  private static final Set<String> QUERY_STARTS = Set.of("SELECT", "WITH", "VALUES", "TABLE");

  private final DdlReader reader;
  private final TokenCursor in;

  TableDdlParser(DdlReader reader) {
    this.reader = reader;
    this.in = reader.cursor();
  }

  boolean atTable() {
    Token object = in.peek(in.at("TEMPORARY") ? 1 : 0);
    return object.is("TABLE") || object.is("TABLES");
  }

  DdlStatement create(CreateMode ofVerb) {
    TableLifetime lifetime = lifetime();
    in.expect("TABLE");
    CreateMode mode = reader.ifNotExists(ofVerb);
    QualifiedName name = reader.name();
    // Only MariaDB has CREATE OR REPLACE TABLE ... LIKE.
    if ((in.at("LIKE") || in.at("(", "LIKE")) && (!mode.replaces() || reader.isFromOtherServer())) {
      return new CreateTableLike(mode, lifetime, name, like());
    }
    List<TableElement> elements =
        in.at("(") && !atQuery() ? reader.list(new TableElementParser(reader)::element) : List.of();
    List<SchemaOption> options = options();
    return new CreateTable(
        mode,
        lifetime,
        name,
        elements,
        options,
        in.atEnd() ? Optional.empty() : Optional.of(asSelect()));
  }

  private TableLifetime lifetime() {
    return in.accept("TEMPORARY") ? TableLifetime.TEMPORARY : TableLifetime.PERMANENT;
  }

  private QualifiedName like() {
    boolean enclosed = in.accept("(");
    in.expect("LIKE");
    QualifiedName model = reader.name();
    if (enclosed) {
      in.expect(")");
    }
    return model;
  }

  private List<SchemaOption> options() {
    SchemaOptionParser parser = new SchemaOptionParser(reader);
    List<SchemaOption> options = new ArrayList<>();
    while (!in.atEnd() && !in.at("AS") && !in.at("IGNORE") && !in.at("REPLACE") && !atQuery()) {
      options.addAll(parser.expectTableOption());
      in.accept(",");
    }
    return options;
  }

  private CreateTable.AsSelect asSelect() {
    CreateTable.OnDuplicate onDuplicate =
        switch (in.acceptAny("IGNORE", "REPLACE")) {
          case "IGNORE" -> CreateTable.OnDuplicate.IGNORE;
          case "REPLACE" -> CreateTable.OnDuplicate.REPLACE;
          default -> CreateTable.OnDuplicate.FAIL;
        };
    in.accept("AS");
    if (!atQuery()) {
      throw in.error("expected a query");
    }
    int start = in.position();
    in.rest();
    return new CreateTable.AsSelect(onDuplicate, reader.textFrom(start));
  }

  private boolean atQuery() {
    int ahead = 0;
    while (in.peek(ahead).is("(")) {
      ahead++;
    }
    return QUERY_STARTS.contains(in.peek(ahead).keyword())
        && !in.at("WITH", "SYSTEM", "VERSIONING");
  }

  DropTables drop() {
    TableLifetime lifetime = lifetime();
    in.expectAny("TABLE", "TABLES");
    boolean ifExists = in.accept("IF", "EXISTS");
    List<QualifiedName> names = in.commaSeparated(reader::lockedTable);
    // None of these has an effect in MySQL or in the connector.
    in.acceptAny("CASCADE", "RESTRICT", "PURGE");
    return new DropTables(lifetime, names, ifExists);
  }

  RenameTables rename() {
    in.expectAny("TABLE", "TABLES");
    reader.acceptOfMariaDb("IF", "EXISTS");
    return new RenameTables(in.commaSeparated(this::renameStep));
  }

  private RenameTables.Step renameStep() {
    QualifiedName from = reader.lockedTable();
    in.expect("TO");
    return new RenameTables.Step(from, reader.name());
  }

  CreateIndex createIndex() {
    ConstraintParser keys = new ConstraintParser(reader);
    IndexDeclaration.Kind kind = keys.indexKind();
    in.expect("INDEX");
    List<IndexOption> options = new ArrayList<>();
    reader.acceptUnrecognized("IF", "NOT", "EXISTS").ifPresent(options::add);
    String name = in.identifier();
    options.addAll(keys.indexOptions());
    in.expect("ON");
    QualifiedName table = reader.name();
    IndexDeclaration index = keys.indexBody(kind, Optional.of(name), options);
    reader.skipLockTimeout();
    reader.skipAlgorithmAndLock();
    return new CreateIndex(table, index);
  }

  DropIndex dropIndex() {
    in.expect("INDEX");
    boolean ifExists = in.accept("IF", "EXISTS");
    String name = in.identifier();
    in.expect("ON");
    in.accept("TABLE");
    QualifiedName table = reader.lockedTable();
    reader.skipAlgorithmAndLock();
    return new DropIndex(table, name, ifExists);
  }
}
