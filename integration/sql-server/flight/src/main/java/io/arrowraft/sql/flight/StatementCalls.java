package io.arrowraft.sql.flight;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.arrowraft.sql.PreparedSql;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.StatementResult;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightEndpoint;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionCreatePreparedStatementResult;
import org.apache.arrow.flight.sql.impl.FlightSql.TicketStatementQuery;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.apache.spark.sql.types.DataTypes;

/** Runs, describes and prepares the statements of one session. */
record StatementCalls(FlightSession session) {
  private static final Schema NO_COLUMNS = new Schema(List.of());
  private static final Pattern DOUBLE_QUOTED = Pattern.compile("\"((?:[^\"]|\"\")*+)\"");

  /**
   * Runs a statement. The ticket names its result, so fetching cannot run it a second time. A
   * statement without a result has no ticket, and reports its row count as the number of records.
   */
  FlightInfo query(
      SqlSession sql, SqlText text, List<SqlValue> arguments, FlightDescriptor descriptor) {
    StatementResult result = sql.execute(text, arguments);
    if (!(result instanceof QueryResult query)) {
      return new FlightInfo(NO_COLUMNS, descriptor, List.of(), -1, BatchExecution.count(result));
    }
    ResultCursor cursor = session.results().add(query, sql.state());
    try {
      session.checkCancelled();
    } catch (RuntimeException cancelled) {
      cursor.discard(cancelled);
      throw cancelled;
    }
    TicketStatementQuery ticket =
        TicketStatementQuery.newBuilder().setStatementHandle(cursor.handle()).build();
    FlightEndpoint endpoint = new FlightEndpoint(new Ticket(Any.pack(ticket).toByteArray()));
    return new FlightInfo(cursor.schema(), descriptor, List.of(endpoint), -1, -1);
  }

  /** Returns the expected schema of a statement's result, which is empty if it has none. */
  Schema describe(SqlSession sql, PreparedSql statement) {
    List<ResultColumn> columns = statement.columns();
    SqlText text = statement.text();
    // The JDBC driver runs a statement without columns as an update, and discards its rows.
    if (StatementTraits.returnsPlan(text)) {
      columns = List.of(ResultColumn.of("plan", DataTypes.StringType));
    } else if (columns.isEmpty()
        && text.placeholders() == 0
        && StatementTraits.isShowOrDescribe(text)
        && sql.execute(text, List.of()) instanceof QueryResult result) {
      // Their columns are known only when they run, and running them has no effect.
      result.rows().close();
      columns = result.columns();
    }
    return ArrowSchemas.of(columns, sql.state());
  }

  ActionCreatePreparedStatementResult prepare(SqlSession sql, String source) {
    PreparedSql statement = sql.prepare(acceptQuotedTableName(source));
    Schema result = describe(sql, statement);
    // An argument can have any type. Drivers that insist on the declared one can send strings.
    Schema parameters =
        new Schema(
            IntStream.rangeClosed(1, statement.text().placeholders())
                .mapToObj(number -> Field.nullable("$" + number, ArrowType.Utf8.INSTANCE))
                .toList());
    return ActionCreatePreparedStatementResult.newBuilder()
        .setDatasetSchema(ByteString.copyFrom(result.serializeAsMessage()))
        .setParameterSchema(ByteString.copyFrom(parameters.serializeAsMessage()))
        .setPreparedStatementHandle(session.prepared().add(statement.text()))
        .build();
  }

  /**
   * Rewrites {@code DROP TABLE "a"."b"}, which pandas prepares to replace a table. In Spark SQL
   * these are strings, but no string is valid in that statement.
   */
  private static String acceptQuotedTableName(String source) {
    if (!source.startsWith("DROP TABLE \"")) {
      return source;
    }
    return DOUBLE_QUOTED
        .matcher(source)
        .replaceAll(
            name ->
                Matcher.quoteReplacement(
                    SqlQuoting.identifier(name.group(1).replace("\"\"", "\""))));
  }

  /** Stores the arguments for the next execution of a prepared statement as a query. */
  void bind(ByteString handle, Upload upload) {
    SqlText text = session.prepared().get(handle).text();
    session.prepared().bind(handle, List.of(), 0);
    text.requireArguments(upload.start().schema().size());
    List<SqlValue> arguments = upload.nextArguments();
    if (text.placeholders() == 0) {
      return;
    }
    long bytes = upload.batchBytes();
    if (arguments == null || upload.next() != null) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "A query takes exactly one row of arguments. To run DML for several rows, execute it as"
              + " an update, as executemany does.");
    }
    session.prepared().bind(handle, arguments, bytes);
  }
}
