/** Traverses and builds Catalyst's trees from Java. */
package io.arrowraft.spark.planner.catalyst;
