/** Column chunks that a store derives from its rows. The rows stay the truth. */
package io.arrowraft.coprocessor.columnar;
