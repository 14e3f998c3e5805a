/**
 * Converts between bytes and their textual forms: character sets, hexadecimal digits, Base64,
 * network addresses, UUIDs and sets of global transaction ids.
 */
@NullMarked
package io.arrowraft.function.encoding;

import org.jspecify.annotations.NullMarked;
