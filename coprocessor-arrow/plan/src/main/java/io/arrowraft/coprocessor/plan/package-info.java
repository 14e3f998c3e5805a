/**
 * Coprocessor query plans and expressions, with their codec, validator and printer. A client sends
 * a plan to the coprocessor, which runs it over the rows of one region at one timestamp.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Plans are value objects. Every step and expression declares its type, so an executor does
 *       no type inference.
 *   <li>Each function returns exactly the same result as the Spark function of the same name,
 *       including for NULL, NaN and overflow. Functions that cannot be reproduced exactly are
 *       omitted from {@link io.arrowraft.coprocessor.plan.ScalarFunction}.
 *   <li>Decoding a plan validates its indexes, types, depth and size, so an executor does not check
 *       them again.
 *   <li>The encoded form is versioned. An unknown version, step, function or type is never ignored:
 *       it raises a {@link io.arrowraft.coprocessor.plan.PlanException}.
 * </ol>
 *
 * <p>Threading: all classes are immutable or have only static methods.
 */
package io.arrowraft.coprocessor.plan;
