/**
 * Assigns group ids to rows by their keys. {@link io.arrowraft.coprocessor.engine.group.GroupKeys}
 * is the entry point: a {@code KeyColumn} converts each key to 64-bit words, and the {@code
 * GroupTable} looks up the words, in an array if their ranges are narrow and otherwise by hash.
 *
 * <p>Group ids depend only on the values and the order of the rows, not on their encoding or on the
 * mode of the table. An instance is used by one thread at a time.
 */
package io.arrowraft.coprocessor.engine.group;
