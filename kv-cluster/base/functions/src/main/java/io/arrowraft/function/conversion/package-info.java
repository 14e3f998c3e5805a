/**
 * Casts, and the implicit conversions that MySQL applies to compared constants, user variables and
 * the values of columns. They build on the parsers and formatters of the other families.
 */
@NullMarked
package io.arrowraft.function.conversion;

import org.jspecify.annotations.NullMarked;
