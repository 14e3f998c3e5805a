/**
 * Column chunks, which a store derives from its rows to speed up scans. The row store remains the
 * source of truth.
 */
package io.arrowraft.coprocessor.columnar;
