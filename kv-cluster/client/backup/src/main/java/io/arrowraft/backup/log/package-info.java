/** The files and the state of a log backup, and their replay up to a point in time. */
package io.arrowraft.backup.log;
