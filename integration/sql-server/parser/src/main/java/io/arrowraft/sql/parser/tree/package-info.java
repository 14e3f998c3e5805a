/**
 * The root of the syntax trees, and the parts that all families of statements share.
 *
 * <ol>
 *   <li>A node is an immutable record with named, typed parts. It contains no tokens.
 *   <li>A tree describes syntax only. It does not depend on a schema, and it may describe a
 *       statement that the engine does not support.
 * </ol>
 */
@NullMarked
package io.arrowraft.sql.parser.tree;

import org.jspecify.annotations.NullMarked;
