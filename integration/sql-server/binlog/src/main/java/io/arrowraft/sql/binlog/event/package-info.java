/**
 * The events of MySQL's binlog, version 4. An event consists of an {@code EventHeader}, a body
 * whose layout depends on the {@code EventType}, and usually a CRC-32 checksum. Replication from
 * MySQL reads its source's events with the same header and types.
 *
 * <p>Threading: an encoder or a buffer belongs to one thread.
 */
@NullMarked
package io.arrowraft.sql.binlog.event;

import org.jspecify.annotations.NullMarked;
