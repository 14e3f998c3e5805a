package io.arrowraft.coprocessor.engine.vector;

/**
 * The distinct values of a string column, including NULL if it occurs. A value's code is its row in
 * {@code entries}, which is never modified. Two dictionaries are equal if they share the same
 * vector.
 *
 * @param size the number of entries; at most {@link RowBatch#ROWS_MAX}, so that an expression can
 *     evaluate all entries as one batch
 */
public record Dictionary(BytesVector entries, int size) {}
