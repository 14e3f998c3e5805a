package io.arrowraft.rows;

import io.arrowraft.client.data.Row;
import io.arrowraft.keys.Bytes;

/**
 * A row and its storage key.
 *
 * @param rowKey identifies the row, even if the table has no primary key
 */
public record StoredRow(Bytes rowKey, Row row) {}
