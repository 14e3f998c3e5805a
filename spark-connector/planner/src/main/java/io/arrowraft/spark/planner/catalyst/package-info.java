/** Traverses and builds Catalyst's trees from Java. */
@NullMarked
package io.arrowraft.spark.planner.catalyst;

import org.jspecify.annotations.NullMarked;
