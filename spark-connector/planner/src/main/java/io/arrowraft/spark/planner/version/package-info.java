/**
 * Accesses the parts of Catalyst whose names or types differ between the supported Spark versions.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Outside this package, every reference to Spark links on every supported version. {@code
 *       LinkageIT} checks this and lists the exceptions.
 * </ol>
 *
 * <p>Threading: no class has mutable state.
 */
@NullMarked
package io.arrowraft.spark.planner.version;

import org.jspecify.annotations.NullMarked;
