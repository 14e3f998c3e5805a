/** Functions on UTF-8 strings. Lengths and positions are measured in code points. */
package io.arrowraft.coprocessor.plan.function.text;
