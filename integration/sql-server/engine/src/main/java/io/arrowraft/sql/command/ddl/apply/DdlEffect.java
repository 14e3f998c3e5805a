package io.arrowraft.sql.command.ddl.apply;

import io.arrowraft.table.TableSchema;
import java.util.List;

/**
 * The result of {@code DdlCommands.effectOf}.
 *
 * @param rewritesRows whether the existing rows are invalid in the new schema, whose columns may
 *     then also have other ids. Otherwise, the rows only lack the entries of new indexes
 * @param warnings describe the clauses that were ignored
 */
public record DdlEffect(TableSchema schema, boolean rewritesRows, List<String> warnings) {}
