/**
 * The authorization model: maps certificate names to roles, and calls to the roles that they
 * require.
 *
 * <pre>
 * certificate 'spark'         CertificateNames: role client
 * DELETE /pd/api/v1/store/4   RoleTable: requires role administrator
 * rejected                    "... requires the role administrator, but the certificate 'spark'
 *                             has the role client"
 * </pre>
 *
 * <ol>
 *   <li>{@code roles.txt} lists the required role of every gRPC and HTTP call. Unlisted calls are
 *       not served.
 *   <li>A caller's role is determined only by its certificate. Without TLS every caller has full
 *       access, so by default such servers listen only on the loopback interface.
 *   <li>A member authorizes a call before forwarding it, because the next node sees the member as
 *       the caller.
 * </ol>
 *
 * <p>{@code io.arrowraft.rpc.grpc.tls} loads and verifies certificates. Threading: all types are
 * immutable.
 */
package io.arrowraft.runtime.security;
