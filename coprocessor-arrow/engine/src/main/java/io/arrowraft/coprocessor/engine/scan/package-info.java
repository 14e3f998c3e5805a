/**
 * The scan operator and its decoders. The scan uses late materialization: a column is decoded only
 * for rows that passed the preceding conditions.
 */
package io.arrowraft.coprocessor.engine.scan;
