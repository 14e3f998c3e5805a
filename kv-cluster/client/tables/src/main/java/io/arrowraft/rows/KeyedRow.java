package io.arrowraft.rows;

import io.arrowraft.keys.Bytes;

/**
 * A row as a {@link TableWriteBatch} reads and writes it.
 *
 * @param values canonical values, which must not be modified: those of the schema's columns,
 *     followed by those of columns that are being added or dropped
 */
public record KeyedRow(Bytes key, Object[] values) {}
