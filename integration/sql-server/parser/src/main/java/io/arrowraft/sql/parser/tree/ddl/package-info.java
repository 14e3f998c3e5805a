/**
 * The syntax trees of DDL statements. Start with {@link
 * io.arrowraft.sql.parser.tree.ddl.DdlStatement}.
 *
 * <pre>
 * CREATE TABLE t (                 CreateTable
 *   id INT NOT NULL,                 ColumnDeclaration: a ColumnType and ColumnAttributes
 *   KEY (id) COMMENT 'text'          IndexDeclaration: parts and IndexOptions
 * ) ENGINE = InnoDB                  SchemaOption
 *
 * ALTER TABLE t DROP id            AlterTable: AlterActions
 * </pre>
 *
 * <ol>
 *   <li>The trees also describe what the engine does not execute, such as partitions, full-text
 *       indexes and triggers. Replication needs them, and the engine names the feature in its
 *       error.
 *   <li>The query of a view or of {@code CREATE TABLE ... AS SELECT} remains text, because a view
 *       stores its text, and the planner replaces literals and variables before it parses a query.
 *   <li>The hints {@code ALGORITHM} and {@code LOCK}, a {@code DEFINER} and a view's {@code CHECK
 *       OPTION} are parsed but not kept.
 *   <li>An enum constant that stands for keywords is named after them: {@code SET_NULL} is {@code
 *       SET NULL}.
 * </ol>
 */
@NullMarked
package io.arrowraft.sql.parser.tree.ddl;

import org.jspecify.annotations.NullMarked;
