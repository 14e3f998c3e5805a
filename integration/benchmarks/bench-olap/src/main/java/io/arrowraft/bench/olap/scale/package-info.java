/**
 * Benchmarks that plot cost against cluster size. They drive the production classes with simulated
 * stores, and measure CPU time and memory, which depend little on the load of the machine.
 */
package io.arrowraft.bench.olap.scale;
