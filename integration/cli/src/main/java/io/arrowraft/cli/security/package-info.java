/**
 * Certificates on the command line, under TiKV's names: how a command reaches a cluster ({@link
 * io.arrowraft.cli.security.ClientTlsOptions}), and those that {@code up --tls} makes.
 */
package io.arrowraft.cli.security;
