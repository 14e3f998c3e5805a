/**
 * TLS support for the command line, using TiKV's option names: the options for connecting to a
 * cluster ({@link io.arrowraft.cli.security.ClientTlsOptions}) and the certificates that {@code up
 * --tls} generates.
 */
package io.arrowraft.cli.security;
