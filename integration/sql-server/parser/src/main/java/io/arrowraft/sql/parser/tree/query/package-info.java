/** The syntax trees of expressions, queries and DML. */
package io.arrowraft.sql.parser.tree.query;
