/** Typed values that outlive an expression: the arguments of placeholders, and variables. */
package io.arrowraft.sql.expression.value;
