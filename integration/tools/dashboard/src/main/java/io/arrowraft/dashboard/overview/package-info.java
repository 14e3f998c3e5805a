/** The Overview page: the cluster's problems with their remedies, and its recent load. */
package io.arrowraft.dashboard.overview;
