/**
 * MySQL's binary format for JSON, which row events use. The binlog's writer encodes it, and
 * replication from MySQL decodes it.
 *
 * <p>Threading: an encoder belongs to one thread. Decoding is thread-safe.
 */
@NullMarked
package io.arrowraft.sql.binlog.json;

import org.jspecify.annotations.NullMarked;
