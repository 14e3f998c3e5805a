/**
 * The values that applications pass to the client and receive from it: {@linkplain
 * io.arrowraft.client.data.Row rows}, {@linkplain io.arrowraft.client.data.TableDefinition table
 * definitions} and {@linkplain io.arrowraft.client.data.KeyValue key-value pairs}.
 *
 * <p>Threading: all types except the builders are immutable.
 */
@NullMarked
package io.arrowraft.client.data;

import org.jspecify.annotations.NullMarked;
