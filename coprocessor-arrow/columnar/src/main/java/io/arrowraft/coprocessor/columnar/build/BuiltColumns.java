package io.arrowraft.coprocessor.columnar.build;

import io.arrowraft.coprocessor.columnar.chunk.PackedColumn;
import io.arrowraft.coprocessor.plan.ScanColumn;
import java.util.List;
import java.util.Map;

/**
 * The columns that one pass over a chunk's rows has made.
 *
 * @param tried those and the ones that no pass will make of these rows; at least one, if any was
 *     asked for
 */
public record BuiltColumns(Map<ScanColumn, PackedColumn> packed, List<ScanColumn> tried) {}
