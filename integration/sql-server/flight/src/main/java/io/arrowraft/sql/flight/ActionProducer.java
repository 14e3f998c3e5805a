package io.arrowraft.sql.flight;

import static io.arrowraft.sql.flight.Authentication.session;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.error.SqlError;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.ActionType;
import org.apache.arrow.flight.CancelFlightInfoRequest;
import org.apache.arrow.flight.CancelStatus;
import org.apache.arrow.flight.CloseSessionRequest;
import org.apache.arrow.flight.CloseSessionResult;
import org.apache.arrow.flight.GetSessionOptionsRequest;
import org.apache.arrow.flight.GetSessionOptionsResult;
import org.apache.arrow.flight.Result;
import org.apache.arrow.flight.SetSessionOptionsRequest;
import org.apache.arrow.flight.SetSessionOptionsResult;
import org.apache.arrow.flight.sql.FlightSqlUtils;
import org.apache.arrow.flight.sql.NoOpFlightSqlProducer;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionBeginSavepointRequest;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionBeginSavepointResult;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionBeginTransactionRequest;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionBeginTransactionResult;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionClosePreparedStatementRequest;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionCreatePreparedStatementRequest;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionEndSavepointRequest;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionEndSavepointRequest.EndSavepoint;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionEndTransactionRequest;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionEndTransactionRequest.EndTransaction;
import org.apache.arrow.flight.sql.impl.FlightSql.TicketStatementQuery;

/** Handles Flight SQL's actions: prepared statements, transactions, cancellation and sessions. */
abstract class ActionProducer extends NoOpFlightSqlProducer {
  /**
   * An extension. {@code CancelFlightInfo} needs the response to the call that runs a statement,
   * and a client that cancels the call itself does not learn whether the statement has committed.
   */
  private static final ActionType CANCEL_STATEMENT =
      new ActionType("CancelStatement", "Cancels the session's running statement.");

  @Override
  public void listActions(CallContext context, StreamListener<ActionType> listener) {
    listener.onNext(CANCEL_STATEMENT);
    super.listActions(context, listener);
  }

  @Override
  public void doAction(CallContext context, Action action, StreamListener<Result> listener) {
    if (action.getType().equals(CANCEL_STATEMENT.getType())) {
      session().cancel();
      listener.onCompleted();
    } else {
      super.doAction(context, action, listener);
    }
  }

  @Override
  public void createPreparedStatement(
      ActionCreatePreparedStatementRequest request,
      CallContext context,
      StreamListener<Result> listener) {
    StatementCalls calls = new StatementCalls(session());
    Any result = Any.pack(session().execute(sql -> calls.prepare(sql, request.getQuery())));
    respond(new Result(result.toByteArray()), listener);
  }

  @Override
  public void closePreparedStatement(
      ActionClosePreparedStatementRequest request,
      CallContext context,
      StreamListener<Result> listener) {
    session().prepared().remove(request.getPreparedStatementHandle());
    listener.onCompleted();
  }

  @Override
  public void beginTransaction(
      ActionBeginTransactionRequest request,
      CallContext context,
      StreamListener<ActionBeginTransactionResult> listener) {
    ByteString id = session().execute(session().transaction()::begin);
    respond(ActionBeginTransactionResult.newBuilder().setTransactionId(id).build(), listener);
  }

  @Override
  public void endTransaction(
      ActionEndTransactionRequest request, CallContext context, StreamListener<Result> listener) {
    boolean commit = request.getAction() == EndTransaction.END_TRANSACTION_COMMIT;
    if (!commit && request.getAction() != EndTransaction.END_TRANSACTION_ROLLBACK) {
      throw SqlError.INVALID_ARGUMENT.exception("Specify whether to commit or to roll back.");
    }
    FlightTransaction transaction = session().transaction();
    run(sql -> transaction.end(sql, request.getTransactionId(), commit), listener);
  }

  @Override
  public void beginSavepoint(
      ActionBeginSavepointRequest request,
      CallContext context,
      StreamListener<ActionBeginSavepointResult> listener) {
    FlightTransaction transaction = session().transaction();
    ByteString id =
        session().execute(sql -> transaction.beginSavepoint(sql, request.getTransactionId()));
    respond(ActionBeginSavepointResult.newBuilder().setSavepointId(id).build(), listener);
  }

  @Override
  public void endSavepoint(
      ActionEndSavepointRequest request, CallContext context, StreamListener<Result> listener) {
    boolean release = request.getAction() == EndSavepoint.END_SAVEPOINT_RELEASE;
    if (!release && request.getAction() != EndSavepoint.END_SAVEPOINT_ROLLBACK) {
      throw SqlError.INVALID_ARGUMENT.exception("Specify whether to release or to roll back.");
    }
    if (release) {
      session().defects().beforeSavepointRelease();
    }
    FlightTransaction transaction = session().transaction();
    run(sql -> transaction.endSavepoint(sql, request.getSavepointId(), release), listener);
  }

  @Override
  public void cancelFlightInfo(
      CancelFlightInfoRequest request, CallContext context, StreamListener<CancelStatus> listener) {
    Optional<ResultCursor> cursor =
        request.getInfo().getEndpoints().stream()
            .findFirst()
            .map(endpoint -> FlightSqlUtils.parseOrThrow(endpoint.getTicket().getBytes()))
            .filter(ticket -> ticket.is(TicketStatementQuery.class))
            .map(ticket -> FlightSqlUtils.unpackOrThrow(ticket, TicketStatementQuery.class))
            .flatMap(ticket -> session().results().find(ticket.getStatementHandle()));
    cursor.ifPresent(session()::cancel);
    respond(cursor.isPresent() ? CancelStatus.CANCELLED : CancelStatus.NOT_CANCELLABLE, listener);
  }

  @Override
  public void setSessionOptions(
      SetSessionOptionsRequest request,
      CallContext context,
      StreamListener<SetSessionOptionsResult> listener) {
    respond(
        session().execute(sql -> SessionOptions.set(sql, request.getSessionOptions())), listener);
  }

  @Override
  public void getSessionOptions(
      GetSessionOptionsRequest request,
      CallContext context,
      StreamListener<GetSessionOptionsResult> listener) {
    respond(new GetSessionOptionsResult(session().inspect(SessionOptions::get)), listener);
  }

  @Override
  public void closeSession(
      CloseSessionRequest request,
      CallContext context,
      StreamListener<CloseSessionResult> listener) {
    session().closeAndWait();
    respond(new CloseSessionResult(CloseSessionResult.Status.CLOSED), listener);
  }

  private static void run(Consumer<SqlSession> statements, StreamListener<Result> listener) {
    session()
        .execute(
            sql -> {
              statements.accept(sql);
              return null;
            });
    listener.onCompleted();
  }

  private static <T> void respond(T result, StreamListener<T> listener) {
    listener.onNext(result);
    listener.onCompleted();
  }
}
