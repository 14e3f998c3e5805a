/** Functions of texts in UTF-8, which count in code points. */
package io.arrowraft.coprocessor.plan.function.text;
