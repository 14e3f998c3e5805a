/**
 * TLS support for all connections: loads certificates from PEM files and maps them to callers.
 *
 * <ol>
 *   <li>The files are checked for changes every second. New connections use the reloaded
 *       certificates; existing connections are unaffected.
 *   <li>Invalid or mutually inconsistent files are ignored, and a warning is logged.
 *   <li>A certificate that has expired, or is not valid yet, is never loaded.
 *   <li>Clients verify that the server's certificate matches the host name.
 *   <li>A caller is identified by the common name in its certificate, as mapped by {@code
 *       io.arrowraft.runtime.security.CertificateNames}.
 * </ol>
 */
package io.arrowraft.rpc.grpc.tls;
