package io.arrowraft.sql.mysql;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.PreparedSql;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.mysql.value.RowEncoder;
import io.arrowraft.sql.mysql.wire.ConnectionMemory;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.StatementResult;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.types.DataTypes;

/** The prepared statements of a connection, and the {@code COM_STMT} commands. */
final class PreparedStatements implements AutoCloseable {
  private static final int READ_ONLY_CURSOR = 1;

  /** The protocol counts placeholders and columns in two bytes. */
  private static final int COUNT_MAX = 0xFFFF;

  private static final int TOKEN_BYTES = 100;
  private static final ResultColumn PLACEHOLDER = ResultColumn.of("?", DataTypes.StringType);

  private static final class Entry {
    final SqlText text;
    final Optional<String> database;
    final StatementArguments arguments;

    /** Null unless the last execution opened a cursor that has more rows. */
    ResultCursor cursor;

    Entry(SqlText text, Optional<String> database, StatementArguments arguments) {
      this.database = database;
      this.text = text;
      this.arguments = arguments;
    }
  }

  private final SqlSession session;
  private final Responses responses;
  private final ConnectionMemory memory;
  private final Configuration settings;
  private final Map<Integer, Entry> entries = new HashMap<>();
  private int lastId;

  /** The only cursor that may still stream from the session, or null. */
  private ResultCursor newestCursor;

  PreparedStatements(
      SqlSession session, Responses responses, ConnectionMemory memory, Configuration settings) {
    this.session = session;
    this.responses = responses;
    this.memory = memory;
    this.settings = settings;
  }

  /** Must precede every other use of the session, which would close the stream of a cursor. */
  void freeSession() {
    if (newestCursor != null) {
      newestCursor.bufferRest();
      newestCursor = null;
    }
  }

  void prepare(String sql) throws IOException {
    int limit = settings.get(SqlSettings.PREPARED_STATEMENTS_MAX);
    if (entries.size() >= limit) {
      throw SqlError.TOO_MANY_PREPARED_STATEMENTS.exception(
          "A connection can have at most %d prepared statements. Close some, or raise the setting"
              + " %s.",
          limit, SqlSettings.PREPARED_STATEMENTS_MAX);
    }
    freeSession();
    PreparedSql prepared = session.prepare(sql);
    int placeholders = prepared.text().placeholders();
    if (placeholders > COUNT_MAX || prepared.columns().size() > COUNT_MAX) {
      throw SqlError.TOO_MANY_PLACEHOLDERS.exception(
          "The statement has %d placeholders and %d columns, but the limit for each is %d. Split"
              + " it.",
          placeholders, prepared.columns().size(), COUNT_MAX);
    }
    memory.reserve(size(prepared.text()));
    do {
      lastId = lastId % Integer.MAX_VALUE + 1;
    } while (entries.containsKey(lastId));
    long longDataBytesMax = settings.get(SqlSettings.MAX_ALLOWED_PACKET);
    entries.put(
        lastId,
        new Entry(
            prepared.text(),
            session.state().database(),
            new StatementArguments(placeholders, memory, longDataBytesMax)));

    PacketWriter out = responses.out();
    out.begin().zeros(1).int4(lastId).int2(prepared.columns().size()).int2(placeholders);
    out.zeros(3).end();
    describe(Collections.nCopies(placeholders, PLACEHOLDER));
    describe(prepared.columns());
  }

  private static long size(SqlText text) {
    return 2L * text.source().length() + (long) TOKEN_BYTES * text.tokenCount();
  }

  private void describe(List<ResultColumn> columns) throws IOException {
    for (ResultColumn column : columns) {
      responses.column(column).end();
    }
    if (!columns.isEmpty()) {
      responses.endColumns(0);
    }
  }

  /** Runs a statement, and returns its text. */
  SqlText execute(Payload in, ClientCharset charset) throws IOException {
    Entry entry = entry(in);
    try {
      boolean wantsCursor = (in.int1() & READ_ONLY_CURSOR) != 0;
      in.int4(); // The iteration count, which is always 1.
      List<SqlValue> arguments = entry.arguments.read(in, charset);
      closeCursor(entry);
      freeSession();
      StatementResult result = session.execute(entry.text, arguments, entry.database);
      if (wantsCursor && result instanceof QueryResult query) {
        openCursor(entry, query);
      } else {
        responses.result(result, true, 0);
      }
      return entry.text;
    } finally {
      entry.arguments.clearLongData();
    }
  }

  private void openCursor(Entry entry, QueryResult query) throws IOException {
    RowEncoder encoder = responses.encoder(query.columns(), true);
    entry.cursor = new ResultCursor(query.rows(), encoder, responses.out(), memory);
    newestCursor = entry.cursor;
    responses.header(query.columns());
    responses.endRows(Responses.CURSOR_EXISTS);
  }

  void fetch(Payload in) throws IOException {
    Entry entry = entry(in);
    long count = in.integer(4);
    if (entry.cursor == null) {
      throw SqlError.NO_OPEN_CURSOR.exception(
          "The statement has no open cursor. Execute it with a cursor first.");
    }
    boolean more = false;
    try {
      more = entry.cursor.fetch(count);
    } finally {
      if (!more) {
        closeCursor(entry);
      }
    }
    responses.endRows(more ? Responses.CURSOR_EXISTS : Responses.LAST_ROW_SENT);
  }

  /** Has no response, so an unknown statement is left for its execution to report. */
  void appendLongData(Payload in) {
    Entry entry = entries.get(in.int4());
    if (entry != null) {
      entry.arguments.appendLongData(in);
    }
  }

  void reset(Payload in) throws IOException {
    Entry entry = entry(in);
    entry.arguments.clearLongData();
    closeCursor(entry);
    responses.ok();
  }

  /** Has no response. */
  void deallocate(Payload in) {
    Entry entry = entries.remove(in.int4());
    if (entry != null) {
      release(entry);
    }
  }

  private Entry entry(Payload in) {
    int id = in.int4();
    Entry entry = entries.get(id);
    if (entry == null) {
      throw SqlError.UNKNOWN_STATEMENT.exception(
          "Unknown prepared statement %d. Prepare it again on this connection.", id);
    }
    return entry;
  }

  private void release(Entry entry) {
    entry.arguments.clearLongData();
    memory.release(size(entry.text));
    closeCursor(entry);
  }

  private static void closeCursor(Entry entry) {
    ResultCursor cursor = entry.cursor;
    if (cursor != null) {
      entry.cursor = null;
      cursor.close();
    }
  }

  /** Deallocates all statements. The object remains usable. */
  @Override
  public void close() {
    List<Entry> all = List.copyOf(entries.values());
    entries.clear();
    all.forEach(this::release);
  }
}
