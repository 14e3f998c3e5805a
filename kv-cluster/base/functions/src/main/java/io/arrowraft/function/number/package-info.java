/**
 * Functions of numbers, and the conversions between numbers and strings.
 *
 * <p>An exact number has one of two forms. A DECIMAL of up to 38 digits is an unscaled {@link
 * io.arrowraft.function.number.Int128}, on which functions compute without allocation. MySQL's
 * longer decimals are the binary strings of {@link io.arrowraft.function.number.WideNumbers}.
 */
@NullMarked
package io.arrowraft.function.number;

import org.jspecify.annotations.NullMarked;
