/**
 * Sockets and packets of the MySQL protocol, without knowledge of commands.
 *
 * <p>{@link io.arrowraft.sql.mysql.wire.ClientSocket} is a blocking socket with deadlines, and
 * {@code WatchedInput} detects that it was closed while a statement runs. {@link
 * io.arrowraft.sql.mysql.wire.PacketReader} and {@link io.arrowraft.sql.mysql.wire.PacketWriter}
 * split and join packets, and {@link io.arrowraft.sql.mysql.wire.Payload} decodes their fields.
 *
 * <ol>
 *   <li>Memory is allocated for bytes that have arrived, never for a length that a client declares.
 *   <li>Every buffer whose size a client determines is charged to {@link
 *       io.arrowraft.sql.mysql.wire.ConnectionMemory}.
 *   <li>Every blocking read or write has a deadline.
 * </ol>
 *
 * <p>All objects are confined to the thread of their connection, except where a method says
 * otherwise.
 */
package io.arrowraft.sql.mysql.wire;
