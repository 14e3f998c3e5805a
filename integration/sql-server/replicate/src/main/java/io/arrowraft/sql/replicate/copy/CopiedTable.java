package io.arrowraft.sql.replicate.copy;

import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.sql.replicate.schema.SourceTable;

/**
 * The result of copying one table.
 *
 * @param table null if there is no copy, as is {@code stage}
 * @param stage sealed; the receiver must release it
 * @param problem why the table cannot be copied; null if it was, or if a later snapshot may succeed
 */
public record CopiedTable(String name, SourceTable table, TableStage stage, String problem) {}
