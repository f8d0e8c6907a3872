// Interprets the records of members.

import { span } from './time.js';
import { say } from './words.js';

/** The page warns about clocks that are off by more seconds than this. */
export const CLOCK_LIMIT = 1;

const OWN = ['bootstrap', 'dkron_node', 'dkron_node_name', 'dkron_rpc_addr', 'dkron_server', 'dkron_slots', 'dkron_version', 'dkron_workspaces', 'expect', 'port', 'rpc_addr', 'server', 'version'];

/** Whether the member is a server. */
export function isServer(member) {
    return member.Tags?.server === 'true' || member.Tags?.dkron_server === 'true';
}

/** Its version; empty if unknown. */
export function versionOf(member) {
    return member.Tags?.version ?? member.Tags?.dkron_version ?? '';
}

/** Its tags as pairs, without those that have their own column. */
export function shownTags(member) {
    return Object.entries(member.Tags ?? {}).filter(([key]) => !OWN.includes(key));
}

/** Host and port, an IPv6 address in brackets. */
export function addressOf(member) {
    return `${String(member.Addr).includes(':') ? `[${member.Addr}]` : member.Addr}:${member.Port}`;
}

/** Its RPC address; only the port if the host is the same as in its address; '' if unknown. */
export function rpcOf(member) {
    const rpc = member.Tags?.rpc_addr ?? member.Tags?.dkron_rpc_addr ?? '';
    const host = addressOf(member).replace(/:\d+$/, '');
    return rpc.startsWith(`${host}:`) ? rpc.slice(host.length) : rpc;
}

/** How far a clock is off: {text, off}; null if unknown. + means ahead. */
export function clockOf(seconds) {
    if (typeof seconds !== 'number') {
        return null;
    }
    const sign = seconds < 0 ? '\u2212' : '+';
    return { text: `${sign}${span(Math.abs(seconds) * 1000)}`, off: Math.abs(seconds) > CLOCK_LIMIT };
}

/** How many servers the group may lose: {voters, alive, spare}; spare is negative if the majority is lost. */
export function tolerance(raft) {
    const voters = raft.peers.filter((peer) => peer.voter);
    const alive = voters.filter((peer) => peer.state !== 'failed').length;
    return { voters: voters.length, alive, spare: alive - (Math.floor(voters.length / 2) + 1) };
}

/** The sentence for the result of tolerance. */
export function toleranceWords(raft) {
    const { voters, alive, spare } = tolerance(raft);
    if (spare < 0) {
        return say('raft.lost', alive, voters);
    }
    return spare === 0 ? say('raft.none', alive, voters) : say(spare === 1 ? 'raft.one' : 'raft.more', alive, voters, spare);
}

/** Why this server may not leave; '' if it may. The last server has to stay while agents are alive. */
export function leaveRefusal(members) {
    const alive = members.filter((member) => member.statusText === 'alive');
    const servers = alive.filter(isServer).length;
    return servers === 1 && alive.length > servers ? say('members.leave.last') : '';
}

/** Why a server cannot become the leader; '' if it can. */
export function promoteRefusal(peer, raft) {
    return !peer.voter ? say('raft.promote.notVoter') : tolerance(raft).spare < 0 ? say('raft.noMajority') : '';
}

/** Why no server can be removed; '' if one can. */
export function removeRefusal(raft) {
    return tolerance(raft).spare < 0 ? say('raft.noMajority') : '';
}
