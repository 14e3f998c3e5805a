package io.arrowraft.catalog.change;

import io.arrowraft.keys.Bytes;
import java.util.Optional;

/**
 * The result of checking one page of a table's rows.
 *
 * @param next the key at which the check continues; empty after the last page
 */
record CheckedPage(int rows, Optional<Bytes> next) {}
