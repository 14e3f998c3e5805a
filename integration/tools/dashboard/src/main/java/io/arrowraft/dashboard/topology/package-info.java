/**
 * The page Topology: zones and the effect of their failure, placement driver members, and latency.
 */
package io.arrowraft.dashboard.topology;
