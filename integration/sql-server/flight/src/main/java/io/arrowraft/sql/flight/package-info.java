/**
 * Serves Arrow Flight SQL on the engine's sessions, in Spark's dialect.
 *
 * <h2>Reading order</h2>
 *
 * <ol>
 *   <li>{@code Authentication} finds the {@code FlightSession} of each call.
 *   <li>{@code SqlProducer} dispatches the commands, and {@code ActionProducer} the actions.
 *   <li>{@code StatementCalls} runs a query in {@code GetFlightInfo}. {@code ResultBatches}
 *       converts its result, a {@code ResultCursor} holds it, and a {@code ResultSender} sends it
 *       in {@code DoGet}.
 *   <li>An {@code Upload} reads the data of {@code DoPut} with {@code ArrowColumn}, for a {@code
 *       BatchExecution} or a {@code BulkIngestion}.
 *   <li>{@code MetadataCalls} sends the rows of {@code CatalogRows} and {@code ServerInfo}.
 * </ol>
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>A statement runs exactly once, in the call that submits it. A ticket only names a result.
 *   <li>Tickets, statement handles and transaction ids are random keys in maps of one session.
 *   <li>A session has at most one running query. Before it runs another statement, it buffers the
 *       rest of that result, or fails the result if it is too large. A result is never truncated.
 *   <li>The engine runs outside the gRPC context of the call, which its own RPCs would inherit.
 * </ol>
 *
 * <h2>Threading</h2>
 *
 * <p>Each call blocks a worker thread, and holds its session's lock while it uses the engine. A
 * result's sender holds the lock only to fetch a batch, never while it waits for the client. One
 * timer thread enforces the timeouts.
 */
package io.arrowraft.sql.flight;
