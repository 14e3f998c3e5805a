/**
 * Converts between Catalyst values and MySQL protocol values.
 *
 * <p>Requests: {@link io.arrowraft.sql.encoding.ClientCharset} decodes the text of a statement, and
 * {@link io.arrowraft.sql.mysql.value.ArgumentDecoder} the arguments of a prepared one. Responses:
 * {@link io.arrowraft.sql.mysql.value.ColumnDefinition} maps a column to a MySQL type, and {@link
 * io.arrowraft.sql.mysql.value.RowEncoder} writes rows in that type.
 *
 * <p>A value that cannot be represented on the other side is an error. It is never truncated or
 * replaced. Encoders are confined to the thread of their connection; the rest is immutable.
 */
package io.arrowraft.sql.mysql.value;
