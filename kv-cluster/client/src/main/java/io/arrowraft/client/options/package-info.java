/**
 * Client configuration: addresses, timeouts and limits. Options are validated on construction.
 *
 * <p>Threading: all types are immutable.
 */
package io.arrowraft.client.options;
