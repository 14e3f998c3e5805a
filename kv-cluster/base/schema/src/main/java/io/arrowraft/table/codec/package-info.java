/** Converts schemas and their edits to and from the messages of {@code schema.proto}. */
package io.arrowraft.table.codec;
