/**
 * TLS of every connection: certificates from PEM files, and the callers that they stand for.
 *
 * <ol>
 *   <li>Files are read again when they change, each second. New connections use what they hold
 *       then; open ones go on as they are.
 *   <li>Files that make no sense together change nothing, and the log says so.
 *   <li>A certificate that has expired, or is not valid yet, is never loaded.
 *   <li>Clients demand that a server's certificate names the host that they call.
 *   <li>Who a caller is, its certificate's common name says, as {@code
 *       io.arrowraft.runtime.security.CertificateNames} reads it.
 * </ol>
 */
package io.arrowraft.rpc.grpc.tls;
