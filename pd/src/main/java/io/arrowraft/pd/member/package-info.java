/**
 * Manages the membership of the placement driver's Raft group: bootstrap, joining, removal and
 * leader preference.
 *
 * <ol>
 *   <li>A group is bootstrapped once every initial member has confirmed that its directory is empty
 *       ({@link io.arrowraft.pd.member.GroupBootstrap}). A member with an empty directory is
 *       rejected if its group already exists; the error explains how to replace the member.
 *   <li>A new member joins as a learner with an id from the id pool, and is promoted to voter when
 *       it has caught up. A retry with the same token returns the same id. A different token with
 *       the same name is rejected, because a member that lost its data must not vote under its old
 *       id.
 *   <li>A member without a leader, or a leader with an unresponsive follower, checks with the
 *       others whether it still belongs to the group. Only a serving leader may respond that it
 *       does not, in which case the member retires permanently.
 *   <li>Leadership is transferred to a member of higher priority once that member has caught up.
 *   <li>A leader that cannot regain its lease transfers leadership to another member.
 *   <li>A member whose address has changed reports the new address to the leader.
 *   <li>A follower forwards administrative requests to the leader. A request is forwarded at most
 *       once.
 *   <li>The cluster version is the lowest protocol version of any member or store. It increases
 *       when the last one has been upgraded, after which older releases cannot join.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.member;
