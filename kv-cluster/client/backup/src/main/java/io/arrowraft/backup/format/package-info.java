/** The parts of a backup, and the file formats in which their keys are stored. */
package io.arrowraft.backup.format;
