package io.arrowraft.sql.replicate;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.sql.catalog.metadata.AutoIncrement;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.replicate.apply.ReplicaRows;
import io.arrowraft.sql.replicate.binlog.SourceEvent;
import io.arrowraft.sql.replicate.schema.SourceSchemas;
import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.schema.TableException;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Computes the tables after one statement of the binlog. The caller commits them. */
final class DdlReplay {
  /** The first words of the statements that change no table. */
  private static final Set<String> HARMLESS =
      Set.of(
          "",
          "ANALYZE",
          "FLUSH",
          "GRANT",
          "INSTALL",
          "OPTIMIZE",
          "RELEASE",
          "REPAIR",
          "REVOKE",
          "SET",
          "UNINSTALL");

  private static final Set<String> KEEPS_PARTITIONS =
      Set.of("ADD", "ANALYZE", "COALESCE", "OPTIMIZE", "REBUILD", "REORGANIZE");

  /** The body of a routine has several statements, which the lexer rejects. */
  private static final Pattern ROUTINE =
      Pattern.compile("(?is)\\W*CREATE\\b[^(]*?\\s(PROCEDURE|FUNCTION|TRIGGER|EVENT|PACKAGE)\\s.*");

  private final Replication replication;
  private final AsyncClient client;
  private final SourceEvent.Query query;
  private final SourcePosition after;
  private final Map<String, ReplicaTable> tables;
  private String collation;
  private SqlText text;
  private TokenCursor in;

  /**
   * @param after the position that a copy must contain to have the effect of the statement
   */
  DdlReplay(
      Replication replication, SourceEvent.Query query, SourcePosition after, String collation) {
    this.replication = replication;
    this.client = replication.client();
    this.query = query;
    this.after = after;
    this.collation = collation;
    this.tables = new TreeMap<>(replication.tables());
  }

  Map<String, ReplicaTable> tables() {
    return tables;
  }

  String collation() {
    return collation;
  }

  void run() {
    try {
      text = query.parse();
      in = text.cursor();
      if (in.accept("SET", "STATEMENT")) {
        in.until("FOR");
        text = text.from(in.position() + 1);
        in = text.cursor();
      }
      if (!query.exact()) {
        replication.tables().keySet().stream()
            .filter(name -> in.atEnd() ? query.mentions(name) : !name.matches("\\p{ASCII}*"))
            .forEach(name -> hide(name, "a statement that may name it cannot be read"));
      }
      dispatch(in.atEnd() ? "" : in.next().keyword());
    } catch (SqlException | IllegalArgumentException unknown) {
      if (!ROUTINE.matcher(query.sql()).matches()) {
        hideMentioned("a statement cannot be parsed: " + unknown.getMessage());
      }
    }
  }

  private void hideMentioned(String reason) {
    Stream.concat(
            replication.tables().keySet().stream(),
            replication.selection().list(replication.server()).keySet().stream())
        .filter(query::mentions)
        .forEach(name -> hide(name, reason));
  }

  private void dispatch(String verb) {
    if (HARMLESS.contains(verb)) {
      return;
    } else if (verb.equals("TRUNCATE")) {
      in.accept("TABLE");
      name()
          .ifPresent(
              name ->
                  change(name, table -> empty(table.with(SchemaStep.restarted(table.schema())))));
      return;
    } else if (!List.of("CREATE", "ALTER", "DROP", "RENAME").contains(verb)) {
      throw new ReplicationException(
          "A session of the source has logged a statement (%s) instead of its rows after %s. Ensure that no session sets binlog_format, and run the command with --copy-again.",
          verb, replication.catalog().state().position().describe());
    }
    boolean replaces = in.accept("OR", "REPLACE");
    in.accept("ONLINE");
    in.accept("IGNORE");
    boolean unsupportedIndex =
        in.acceptAny("UNIQUE", "FULLTEXT", "SPATIAL").matches("FULLTEXT|SPATIAL");
    String kind = in.acceptAny("TABLE", "TABLES", "INDEX", "DATABASE", "SCHEMA");
    boolean conditional = in.accept("IF", "EXISTS") || in.accept("IF", "NOT", "EXISTS");
    if (kind.equals("DATABASE") || kind.equals("SCHEMA")) {
      database(verb, replaces, conditional);
    } else if (kind.equals("INDEX") && !unsupportedIndex) {
      in.until("ON");
      in.expect("ON");
      name().ifPresent(name -> change(name, table -> alter(name, table)));
    } else if (kind.startsWith("TABLE")) {
      switch (verb) {
        case "CREATE" ->
            name()
                .filter(name -> !(conditional && isLive(name)))
                .ifPresent(name -> create(name, conditional));
        case "ALTER" -> alterTable();
        case "DROP" -> in.commaSeparated(this::name).forEach(name -> name.ifPresent(this::drop));
        default -> in.commaSeparated(this::renameNext);
      }
    }
  }

  private void database(String verb, boolean replaces, boolean conditional) {
    boolean named =
        !List.of("DEFAULT", "CHARACTER", "CHARSET", "COLLATE").contains(in.peek().keyword());
    if (!replication.selection().isDatabase(named ? in.identifier() : query.database())
        || (verb.equals("CREATE") && conditional && !tables.isEmpty())) {
      return;
    } else if (verb.equals("DROP") || replaces) {
      tables.clear();
    }
    // The binlog does not have the result. Tables that need it are copied instead of created.
    collation = "";
  }

  /** Consumes the name of a table, and returns it if the table is replicated. */
  private Optional<String> name() {
    List<String> parts = in.qualifiedName();
    return replication
        .selection()
        .find(parts.size() == 1 ? query.database() : parts.get(0), parts.get(parts.size() - 1));
  }

  private boolean isLive(String name) {
    return tables.containsKey(name) && tables.get(name).phase() == Phase.LIVE;
  }

  private void hide(String name, String reason) {
    tables.put(name, ReplicaTable.copying(after, reason));
  }

  /** Gives a table the result of a computation, or has it copied if that is impossible. */
  private void define(String name, Supplier<SourceTable> definition) {
    try {
      if (query.after().isEmpty() || !query.exact() || !TableName.isValid(name)) {
        throw new TableException("the effect of a statement is unknown");
      } else if (replication.server().lacksSnapshots(name)) {
        // The binlog does not have the session's default engine, which may ignore foreign keys.
        throw new TableException("it does not use InnoDB");
      }
      tables.put(name, ReplicaTable.live(definition.get()));
    } catch (TableException unsupported) {
      if (query.after().isPresent()) {
        // Only the entries of an index that has failed can be pending.
        replication.writes().clear();
      }
      hide(name, unsupported.getMessage());
    }
  }

  private SourceTable live(Optional<String> name) {
    return name.filter(this::isLive)
        .map(tables::get)
        .orElseThrow(() -> new TableException("a statement needs a table that is not replicated"))
        .table();
  }

  private void change(String name, UnaryOperator<SourceTable> change) {
    define(name, () -> change.apply(live(Optional.of(name))));
  }

  private SourceTable empty(SourceTable table) {
    return table.at(client.await(client.retrying(MetaCounter::takeTableId)));
  }

  /** A staged child can no longer catch up with the cascades that preceded the statement. */
  private void drop(String name) {
    tables.remove(name);
    ReplicaTable.in(Phase.STAGED, tables)
        .forEach(
            (child, table) -> {
              if (table.cascades().stream()
                  .anyMatch(key -> key.parent().name().equalsIgnoreCase(name))) {
                hide(child, "its parent was dropped");
              }
            });
  }

  private void create(String name, boolean conditional) {
    define(
        name,
        () -> {
          if (conditional && tables.containsKey(name)) {
            throw new TableException("it may have existed already");
          } else if (in.accept("LIKE") || in.accept("(", "LIKE")) {
            SourceTable model = live(name());
            return empty(
                model.with(
                    SchemaStep.restarted(SchemaStep.settled(model.schema(), 1, sourceName(name)))));
          }
          return empty(replication.schemas().create(name, text, collation));
        });
  }

  private TableName sourceName(String name) {
    return new TableName(replication.selection().database(), name);
  }

  private void alterTable() {
    Optional<String> name = name();
    // The rows that are in no list of the new partitions are silently discarded.
    boolean mayDiscard =
        in.at("REORGANIZE") && text.tokens().stream().anyMatch(token -> token.is("IN"));
    if (mayDiscard
        || !(in.peek(1).is("PARTITION") && KEEPS_PARTITIONS.contains(in.peek().keyword()))) {
      name.ifPresent(found -> change(found, table -> alter(found, table)));
    }
    Optional<String> newName = name;
    for (in.until("RENAME", "TABLE"); !in.atEnd(); in.until("RENAME", "TABLE")) {
      if (in.next().is("TABLE")) {
        name().ifPresent(other -> hide(other, "it was exchanged with a partition"));
      } else if (in.acceptAny("COLUMN", "INDEX", "KEY").isEmpty()) {
        in.acceptAny("TO", "AS", "=");
        newName = name();
      }
    }
    rename(name, newName);
  }

  private SourceTable alter(String name, SourceTable before) {
    SourceSchemas.Altered altered = replication.schemas().alter(before, text, query.isStrict());
    TableSchema schema = altered.table().schema();
    if (altered.rewritesRows()) {
      new ReplicaRows(before.schema(), replication.writes())
          .scan(
              (key, row) -> {
                throw new TableException("a statement has rewritten its rows");
              });
      SourceTable emptied = empty(altered.table());
      if (AutoIncrement.column(before.schema()).isPresent()) {
        client.transact(
            transaction -> {
              long last = client.await(MetaCounter.last(transaction, MetaKeys.rowIds(before.id())));
              return client.await(
                  MetaCounter.skip(transaction, MetaKeys.rowIds(emptied.id()), last));
            });
      }
      return emptied;
    }
    List<IndexSchema> added =
        schema.indexes().stream()
            .filter(index -> before.schema().indexById(index.id()).isEmpty())
            .toList();
    if (!added.isEmpty()) {
      // If the process fails, no later index inherits the entries that were written so far.
      replication.update(
          all -> all.put(name, ReplicaTable.live(before.reservingIndexesOf(schema))));
      new ReplicaRows(schema, replication.writes()).backfill(added, this::commitEntries);
    }
    follow(
        name,
        key ->
            key.referringTo(
                key.parent(),
                key.parentColumns().stream()
                    .map(
                        column ->
                            before
                                .schema()
                                .column(column)
                                .flatMap(old -> schema.columnById(old.id()))
                                .map(Column::name)
                                .orElse(column))
                    .toList()));
    return altered.table();
  }

  private void commitEntries() {
    replication.checkStopped();
    try {
      replication
          .writes()
          .commit(replication.catalog(), replication.catalog().state(), replication.tables());
    } catch (InvalidRequestException rejected) {
      if (rejected.code() != ErrorCode.KEY_EXISTS) {
        throw rejected;
      }
      throw new TableException("two rows have the same key in a new index");
    }
  }

  private Optional<String> renameNext() {
    Optional<String> from = name();
    in.until("TO");
    in.expect("TO");
    return rename(from, name());
  }

  private Optional<String> rename(Optional<String> from, Optional<String> to) {
    if (!from.equals(to)) {
      to.ifPresent(
          name ->
              define(
                  name,
                  () ->
                      live(from).with(SchemaStep.renamed(live(from).schema(), sourceName(name)))));
      from.ifPresent(
          name -> {
            if (!query.exact() || !TableName.isValid(name)) {
              // The next copy determines whether the table still exists.
              hide(name, "it may have been renamed");
              return;
            }
            tables.remove(name);
            // A parent that is no longer replicated gets a name that no pattern selects.
            TableName parent =
                to.filter(TableName::isValid)
                    .map(this::sourceName)
                    .orElse(new TableName("(another database or an excluded table)", name));
            follow(name, key -> key.referringTo(parent, key.parentColumns()));
          });
    }
    return to;
  }

  /** Changes the foreign keys that refer to a table. */
  private void follow(String parent, UnaryOperator<TableConstraint.ForeignKey> edit) {
    tables.replaceAll(
        (name, child) -> {
          if (child.table() == null || child.table().schema().enforcedKeys().isEmpty()) {
            return child;
          }
          TableSchema followed =
              SchemaStep.following(child.table().schema(), sourceName(parent), edit);
          return followed.constraints().equals(child.table().schema().constraints())
              ? child
              : new ReplicaTable(
                  child.phase(), child.table().with(followed), child.since(), child.reason());
        });
  }
}
