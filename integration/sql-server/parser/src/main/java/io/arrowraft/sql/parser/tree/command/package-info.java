/**
 * The syntax trees of commands: all statements other than queries, DML and DDL.
 *
 * <p>Start at {@link io.arrowraft.sql.parser.tree.command.CommandStatement}. Related statements,
 * such as those about transactions, are the records of one sealed interface with its own visitor.
 *
 * <ol>
 *   <li>Synonyms have one node: {@code SHOW FIELDS IN t} equals {@code SHOW COLUMNS FROM t}.
 *   <li>A password is always a {@code SecretString}, so no node prints it.
 * </ol>
 */
@NullMarked
package io.arrowraft.sql.parser.tree.command;

import org.jspecify.annotations.NullMarked;
