/**
 * Serves the MySQL client/server protocol on the sessions of an {@link io.arrowraft.sql.SqlEngine}.
 *
 * <p>Reading order: {@link io.arrowraft.sql.mysql.MySqlServer} accepts connections, {@code
 * MySqlConnection} is the life cycle of one, {@code ConnectionCommands} runs its commands, {@code
 * Handshake} and {@code Sha2Authentication} precede them, {@code Responses} writes their results,
 * and {@code PreparedStatements} handles the binary protocol. The package {@code wire} has the
 * sockets and packets, {@code value} the types, and {@code binlog} the replication protocol.
 *
 * <h2>Threading</h2>
 *
 * <p>Each connection has one thread, which reads a request, runs the statement and writes the
 * response with blocking calls. A point select therefore costs the protocol one {@code read}, one
 * {@code write} and no thread hand-off. The engine blocks, so Netty would need a worker thread for
 * each running statement anyway, and would add two hand-offs, an {@code epoll_wait} and a wake-up
 * call to each. The price is an idle thread for each idle connection, which {@code
 * sql.max-connections} limits.
 *
 * <p>One timer thread visits all connections. It closes those whose deadline has passed, and lends
 * a second thread to a connection whose statement has been running since the previous visit. That
 * thread waits for the end of the input, so that a closed connection cancels its statement within
 * about three visits.
 *
 * <h2>Invariants</h2>
 *
 * <ol>
 *   <li>Only the connection's thread uses its session, except for {@code abort}. That thread closes
 *       the session and releases the connection's memory, however the connection ends.
 *   <li>Invalid input results in an error packet or a closed connection, and affects no other
 *       connection.
 *   <li>A connection that has not authenticated has no session, and is limited in duration and
 *       packet size. The number of such connections is limited too.
 *   <li>The packet that ends a result is sent only after its stream was closed, which commits in
 *       autocommit mode.
 * </ol>
 */
package io.arrowraft.sql.mysql;
