package io.arrowraft.coprocessor.engine.vector;

/**
 * The distinct values of a text column, NULL among them if it occurs; a value's code is its row in
 * {@code entries}, which never change. Two dictionaries are equal if they have the same vector.
 *
 * @param size at most {@link RowBatch#ROWS_MAX}, so that an expression takes all entries as one
 *     batch
 */
public record Dictionary(BytesVector entries, int size) {}
