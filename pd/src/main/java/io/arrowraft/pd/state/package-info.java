/**
 * The placement driver's replicated state, which survives restarts and is identical on all members.
 *
 * <p>{@link io.arrowraft.pd.state.PdState} is a pure state machine. It takes a {@link
 * io.arrowraft.pd.state.PdCommand} and returns a {@link io.arrowraft.pd.state.PdResult} and the
 * records to write. Other packages replicate the commands and persist the records.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Applying a command is deterministic. It uses no clock and no randomness; the time is passed
 *       in the command.
 *   <li>A command's writes capture all of its changes, so loading the records gives the same state
 *       as applying the commands.
 *   <li>The next id, the timestamp limit and the safe point never decrease.
 *   <li>A region record is never replaced by one whose epoch is lower in either part.
 *   <li>Stored values and commands begin with a version byte. An unknown version stops the node.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.state;
