/** The exceptions for invalid schemas, invalid values and corrupt rows. */
package io.arrowraft.table.error;
