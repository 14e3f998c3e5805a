/**
 * The encodings that MySQL's client/server protocol and its binlog have in common: integers and
 * strings, type codes, character sets, and the text of values whose type MySQL lacks.
 *
 * <p>Threading: a writer or a formatting function belongs to one thread.
 */
package io.arrowraft.sql.encoding;
