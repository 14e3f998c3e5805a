/**
 * Functions on UTF-8 strings. They work on bytes, without decoding their arguments. Positions in
 * SQL start at 1 and count characters, whereas indexes in Java start at 0 and count bytes.
 *
 * <p>Searches are binary. To apply a collation, the planner passes the results of {@link
 * io.arrowraft.function.text.CollationFunctions}.
 */
@NullMarked
package io.arrowraft.function.text;

import org.jspecify.annotations.NullMarked;
