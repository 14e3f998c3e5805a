/**
 * A lightweight HTTP client of the placement driver for short-lived commands. It opens a connection
 * per request and loads only the classes that it needs.
 */
package io.arrowraft.cli.placement;
