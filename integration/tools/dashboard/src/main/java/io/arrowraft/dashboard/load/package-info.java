/** Samples the load of the stores periodically, and keeps a limited history of it in memory. */
package io.arrowraft.dashboard.load;
