/**
 * Client configuration: addresses, timeouts and limits. Options are validated on construction.
 *
 * <p>Threading: all types are immutable.
 */
@NullMarked
package io.arrowraft.client.options;

import org.jspecify.annotations.NullMarked;
