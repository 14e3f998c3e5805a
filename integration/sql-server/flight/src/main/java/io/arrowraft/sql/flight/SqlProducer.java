package io.arrowraft.sql.flight;

import static io.arrowraft.sql.flight.Authentication.session;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.parser.text.SqlText;
import io.grpc.Context;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightEndpoint;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.PutResult;
import org.apache.arrow.flight.Result;
import org.apache.arrow.flight.SchemaResult;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.flight.sql.FlightSqlUtils;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandPreparedStatementQuery;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandPreparedStatementUpdate;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementQuery;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementUpdate;
import org.apache.arrow.flight.sql.impl.FlightSql.DoPutPreparedStatementResult;
import org.apache.arrow.flight.sql.impl.FlightSql.DoPutUpdateResult;
import org.apache.arrow.flight.sql.impl.FlightSql.TicketStatementQuery;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Dispatches Flight SQL's commands, and translates the exceptions of all calls. The superclass
 * handles the actions.
 */
final class SqlProducer extends ActionProducer {
  private final FlightResources resources;

  SqlProducer(FlightResources resources) {
    this.resources = resources;
  }

  private static <T> T translating(Supplier<T> call) {
    try {
      return call.get();
    } catch (Exception | StackOverflowError | OutOfMemoryError failure) {
      throw FlightErrors.translate(failure);
    }
  }

  private static void translating(Runnable call) {
    translating(
        () -> {
          call.run();
          return null;
        });
  }

  @Override
  public void doAction(CallContext context, Action action, StreamListener<Result> listener) {
    translating(() -> super.doAction(context, action, listener));
  }

  @Override
  public SchemaResult getSchema(CallContext context, FlightDescriptor descriptor) {
    return translating(() -> super.getSchema(context, descriptor));
  }

  @Override
  public SchemaResult getSchemaStatement(
      CommandStatementQuery command, CallContext context, FlightDescriptor descriptor) {
    return describe(command.getQuery());
  }

  @Override
  public SchemaResult getSchemaPreparedStatement(
      CommandPreparedStatementQuery command, CallContext context, FlightDescriptor descriptor) {
    return describe(session().prepared().get(command.getPreparedStatementHandle()).text().source());
  }

  private static SchemaResult describe(String source) {
    StatementCalls calls = new StatementCalls(session());
    return new SchemaResult(session().execute(sql -> calls.describe(sql, sql.prepare(source))));
  }

  @Override
  public FlightInfo getFlightInfo(CallContext context, FlightDescriptor descriptor) {
    return translating(
        () -> {
          Any command = FlightSqlUtils.parseOrThrow(descriptor.getCommand());
          if (!MetadataCalls.handles(command)) {
            return super.getFlightInfo(context, descriptor);
          }
          // The ticket is the command itself, which runs with the grants of the user who fetches
          // it.
          FlightEndpoint endpoint = new FlightEndpoint(new Ticket(descriptor.getCommand()));
          return new FlightInfo(
              super.getSchema(context, descriptor).getSchema(),
              descriptor,
              List.of(endpoint),
              -1,
              -1);
        });
  }

  @Override
  public FlightInfo getFlightInfoStatement(
      CommandStatementQuery command, CallContext context, FlightDescriptor descriptor) {
    StatementCalls calls = new StatementCalls(session());
    return execute(
        command.getTransactionId(),
        sql -> calls.query(sql, sql.state().parse(command.getQuery()), List.of(), descriptor));
  }

  /** A prepared statement runs in the session's current transaction, whichever that is. */
  @Override
  public FlightInfo getFlightInfoPreparedStatement(
      CommandPreparedStatementQuery command, CallContext context, FlightDescriptor descriptor) {
    StatementCalls calls = new StatementCalls(session());
    PreparedStatements.Statement statement =
        session().prepared().get(command.getPreparedStatementHandle());
    return session()
        .execute(sql -> calls.query(sql, statement.text(), statement.arguments(), descriptor));
  }

  private static <T> T execute(ByteString transaction, Function<SqlSession, T> statement) {
    FlightSession session = session();
    return session.execute(
        sql -> {
          session.transaction().check(transaction);
          return statement.apply(sql);
        });
  }

  @Override
  public void getStream(CallContext context, Ticket ticket, ServerStreamListener listener) {
    translating(
        () -> {
          Any command = FlightSqlUtils.parseOrThrow(ticket.getBytes());
          if (MetadataCalls.handles(command)) {
            Schema schema =
                super.getSchema(context, FlightDescriptor.command(ticket.getBytes())).getSchema();
            MetadataCalls.send(session(), command, schema, listener, resources.allocator());
            return;
          }
          TicketStatementQuery query =
              FlightSqlUtils.unpackOrThrow(command, TicketStatementQuery.class);
          ResultCursor cursor = session().results().take(query.getStatementHandle());
          ResultSender sender =
              new ResultSender(session(), cursor, listener, resources.allocator());
          resources.workers().execute(Context.current().wrap(sender));
        });
  }

  @Override
  public Runnable acceptPut(
      CallContext context, FlightStream stream, StreamListener<PutResult> response) {
    return () ->
        translating(
            () -> {
              Upload upload = new Upload(stream, resources);
              UploadFailures.current().thenAccept(upload::abort);
              upload.awaitCommand();
              Any command = FlightSqlUtils.parseOrThrow(stream.getDescriptor().getCommand());
              respond(put(command, upload), response);
            });
  }

  private static Message put(Any command, Upload upload) {
    FlightSession session = session();
    if (command.is(CommandPreparedStatementQuery.class)) {
      ByteString handle =
          FlightSqlUtils.unpackOrThrow(command, CommandPreparedStatementQuery.class)
              .getPreparedStatementHandle();
      new StatementCalls(session).bind(handle, upload);
      return DoPutPreparedStatementResult.newBuilder().setPreparedStatementHandle(handle).build();
    }
    long count;
    if (command.is(CommandPreparedStatementUpdate.class)) {
      ByteString handle =
          FlightSqlUtils.unpackOrThrow(command, CommandPreparedStatementUpdate.class)
              .getPreparedStatementHandle();
      SqlText text = session.prepared().get(handle).text();
      count =
          session.execute(
              sql -> new BatchExecution(session, sql, text, session.receive(upload)).run());
    } else if (command.is(CommandStatementIngest.class)) {
      CommandStatementIngest ingest =
          FlightSqlUtils.unpackOrThrow(command, CommandStatementIngest.class);
      count = session.execute(sql -> BulkIngestion.run(session, sql, ingest, upload));
    } else {
      CommandStatementUpdate update =
          FlightSqlUtils.unpackOrThrow(command, CommandStatementUpdate.class);
      count =
          execute(
              update.getTransactionId(),
              sql -> BatchExecution.count(sql.execute(update.getQuery())));
    }
    return DoPutUpdateResult.newBuilder().setRecordCount(count).build();
  }

  private void respond(Message result, StreamListener<PutResult> response) {
    byte[] bytes = result.toByteArray();
    try (ArrowBuf buffer = resources.allocator().buffer(bytes.length)) {
      buffer.writeBytes(bytes);
      response.onNext(PutResult.metadata(buffer));
    }
    response.onCompleted();
  }
}
