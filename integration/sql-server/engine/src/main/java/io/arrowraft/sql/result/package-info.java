/**
 * The results of statements, which the protocols encode.
 *
 * <p>Threading: a stream is used by one thread at a time. The other types are immutable.
 */
package io.arrowraft.sql.result;
