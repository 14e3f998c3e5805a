/**
 * The components of a store process that need a client of the cluster: the enforcement of grants,
 * and the schemas for column chunks. The store itself does not depend on the client.
 */
package io.arrowraft.hosted;
