package org.rmqtt.state;

import java.util.function.Function;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.packet.Will;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply.Reason;
import org.rmqtt.state.StateObserver.Removal;

/** The rules by which clients come, subscribe and go; see {@link BrokerState}. */
final class ClientRules {
    private final StateData data;
    private final InboxRules inboxes;

    ClientRules(StateData data, InboxRules inboxes) {
        this.data = data;
        this.inboxes = inboxes;
    }

    // ---- claims

    /** The reply to a claim that has been granted and still holds, or null. */
    CommandReply grantOf(Command.Claim command) {
        ClientRecord client = data.clients.get(command.clientId());
        boolean holds = client != null
                && client.connectionId == command.connectionId()
                && client.claimReply instanceof CommandReply.Claimed
                && client.online
                && client.owner.equals(command.origin());
        return holds ? client.claimReply : null;
    }

    CommandReply claim(Command.Claim command) {
        CommandReply granted = grantOf(command);
        if (granted != null) {
            return granted;
        }
        ClientRecord client = data.clients.get(command.clientId());
        if (client != null && command.seenIndex() != 0 && isClaimedAfter(client, command.seenIndex())) {
            return new CommandReply.Refused(Reason.CONTESTED);
        }
        Claimant claimant = data.recordsIdentities() ? command.claimant() : Claimant.NONE;
        if (client != null && client.ownership.refuses(claimant)) {
            return new CommandReply.Refused(Reason.OTHER_IDENTITY);
        }
        NodeRef old = client == null ? null : client.owner;
        boolean present = client != null
                && !command.cleanStart()
                && !(client.online && client.expirySeconds == 0)
                && !client.ownership.discardsFor(claimant);
        if (client != null) {
            data.touch(client);
            announceEnd(client, command.origin());
            settleWill(client, !present);
        }
        Ownership ownership = (client == null ? Ownership.NONE : client.ownership).claimedBy(claimant, data.timeMillis);
        if (client != null && !present) {
            client.will = null;
            remove(client, Removal.CLEAN_START);
            client = null;
        }
        if (client == null) {
            client = data.create(command.clientId());
        }
        client.ownership = present ? ownership : ownership.emptied();
        number(client, command.connectionNumber() == 0 ? 0 : nextNumber(command.connectionNumber()));
        CommandReply reply = new CommandReply.Claimed(
                data.appliedIndex,
                old == null ? -1 : old.id(),
                present,
                client.ownership.inheritedMillis(),
                client.connectionNumber);
        take(client, command.origin(), command.connectionId(), reply);
        client.online = true;
        client.expirySeconds = command.expirySeconds();
        client.maxQueue = command.maxQueue();
        client.will = command.will();
        client.timeMillis = command.timeMillis();
        // a node that claims a session only to transfer it is no client
        if (command.lastConnect().isKnown() || !command.claimant().equals(Claimant.NONE)) {
            client.lastConnect = present ? command.lastConnect().withSessionPresent() : command.lastConnect();
        }
        if (present) {
            inboxes.claimed(client, old, command.silent());
        } else {
            inboxes.begin(client);
        }
        if (present && !old.equals(command.origin())) {
            data.observer().moved(client, old);
        }
        data.observer().changed(client);
        return reply;
    }

    private void announceEnd(ClientRecord client, NodeRef by) {
        if (client.online && !client.owner.equals(by)) {
            data.observer().connectionEnded(client, by, data.appliedIndex);
        }
    }

    private long nextNumber(long lowest) {
        return Math.max(data.lastConnectionNumber + 1, lowest);
    }

    private void number(ClientRecord client, long connectionNumber) {
        client.connectionNumber = connectionNumber;
        data.lastConnectionNumber = Math.max(data.lastConnectionNumber, connectionNumber);
    }

    /** An index beyond this log is from a standalone log, whose node has seen no claim of this one. */
    private boolean isClaimedAfter(ClientRecord client, long index) {
        return data.fencesClaims()
                && client.claimReply instanceof CommandReply.Claimed last
                && (last.epoch() > index || index >= data.appliedIndex);
    }

    private void take(ClientRecord client, NodeRef owner, long connectionId, CommandReply reply) {
        data.obligations.dropExpiry(client.clientId());
        client.ownedBy(owner, data.appliedIndex);
        client.connectionId = connectionId;
        client.claimReply = reply;
        client.lastNumber = 0;
        client.lastReply = null;
    }

    /** The will of the connection that a claim ends, MQTT 5.0 section 3.1.3.2.2. */
    private void settleWill(ClientRecord client, boolean sessionEnds) {
        if (sessionEnds) {
            data.obligations.hastenWill(client.clientId(), data.timeMillis);
        } else {
            data.obligations.dropWill(client.clientId());
        }
        if (client.online && client.will != null && (sessionEnds || client.will.delaySeconds() == 0)) {
            data.obligations.addWill(client, data.timeMillis, client.will);
        }
        client.will = null;
    }

    CommandReply imports(Command.Import command) {
        ClientRecord client = data.clients.get(command.clientId());
        if (client != null
                && client.connectionId == command.connectionId()
                && client.claimReply instanceof CommandReply.Imported
                && client.owner.equals(command.origin())) {
            return client.claimReply;
        }
        if (inboxes.apply() && command.returning() && command.expirySeconds() > 0) {
            // others have gone on with its inbox: what the returning node holds has nothing to say
            return new CommandReply.Refused(Reason.NOT_APPLICABLE);
        }
        // NodeDown removed the clean sessions of a returning node, so any claim is newer than their connections
        if (client != null && (!wins(command, client) || (command.returning() && isClaimedAfter(client, 0)))) {
            return new CommandReply.Imported(client.epoch, client.owner.id(), -1);
        }
        NodeRef old = client == null ? null : client.owner;
        boolean willIsUnsent = !command.returning();
        if (client == null) {
            client = data.create(command.clientId());
        } else {
            data.touch(client);
            announceEnd(client, command.origin());
            willIsUnsent |= data.obligations.pendingWill(command.clientId()) != null;
            settleWill(client, false);
        }
        boolean moves = old != null && !old.equals(command.origin());
        long from = moves && data.isUp(old) ? old.id() : -1;
        CommandReply reply =
                new CommandReply.Imported(data.appliedIndex, command.origin().id(), from);
        take(client, command.origin(), command.connectionId(), reply);
        // NodeDown has reported the end of a returning connection under its previous number
        boolean isRenumbered = command.returning() && command.connectionNumber() != 0;
        number(client, isRenumbered ? nextNumber(command.connectionNumber() + 1) : command.connectionNumber());
        client.online = command.online();
        client.expirySeconds = command.expirySeconds();
        client.maxQueue = command.maxQueue();
        client.timeMillis = command.sinceMillis();
        client.ownership = data.recordsIdentities() ? command.ownership() : Ownership.NONE;
        client.lastConnect = command.lastConnect();
        data.place(client, null);
        inboxes.enlist(client);
        importWill(client, command, willIsUnsent);
        if (moves) {
            data.observer().moved(client, old);
        }
        data.subscriptions.join(client, command.filters(), false);
        data.observer().changed(client);
        return reply;
    }

    /** A connection beats a session without one, a younger connection an older one. */
    private static boolean wins(Command.Import command, ClientRecord client) {
        if (!command.online() || !client.online) {
            return command.online();
        }
        return command.sinceMillis() == client.timeMillis
                ? command.origin().id() > client.owner.id()
                : command.sinceMillis() > client.timeMillis;
    }

    private void importWill(ClientRecord client, Command.Import command, boolean unsent) {
        if (command.online()) {
            client.will = unsent ? command.will() : null;
            return;
        }
        if (command.will() != null) {
            data.obligations.addPendingWill(client, command.willDueMillis(), command.will());
        }
        if (command.expirySeconds() != BrokerState.NEVER_EXPIRES) {
            data.obligations.addExpiry(client, command.sinceMillis() + command.expirySeconds() * 1000);
        }
    }

    // ---- the end of connections and sessions

    CommandReply disconnected(Command.Disconnected command) {
        ClientRecord client = data.clients.get(command.clientId());
        if (client.online) {
            data.touch(client);
            client.timeMillis = command.timeMillis();
            goOffline(client, command.expirySeconds(), command.sendWill());
        }
        return CommandReply.Accepted.INSTANCE;
    }

    void goOffline(ClientRecord client, long expirySeconds, boolean sendWill) {
        Will will = sendWill ? client.will : null;
        client.online = false;
        client.will = null;
        client.expirySeconds = expirySeconds;
        client.timeMillis = Math.max(client.timeMillis, data.timeMillis);
        if (expirySeconds == 0) {
            if (will != null) {
                data.obligations.addWill(client, data.timeMillis, will);
            }
            remove(client, Removal.DISCONNECTED);
            return;
        }
        if (will != null) {
            long delay = Math.min(will.delaySeconds(), expirySeconds);
            data.obligations.addWill(client, data.timeMillis + delay * 1000, will);
        }
        if (client.inbox == null) {
            inboxes.enlist(client);
        }
        if (expirySeconds != BrokerState.NEVER_EXPIRES) {
            data.obligations.addExpiry(client, data.timeMillis + expirySeconds * 1000);
        }
        data.observer().changed(client);
    }

    CommandReply expired(Command.Expired command) {
        ClientRecord client = data.clients.get(command.clientId());
        if (client.online || !data.obligations.expiryIsDue(command.clientId(), command.timeMillis())) {
            return new CommandReply.Refused(Reason.NOT_APPLICABLE);
        }
        end(client, Removal.EXPIRED);
        return CommandReply.Accepted.INSTANCE;
    }

    CommandReply terminated(Command.Terminated command) {
        ClientRecord client = data.clients.get(command.clientId());
        announceEnd(client, command.origin());
        end(client, command.isEviction() ? Removal.EVICTED : Removal.TERMINATED);
        return CommandReply.Accepted.INSTANCE;
    }

    void end(ClientRecord client, Removal why) {
        data.touch(client);
        settleWill(client, true);
        remove(client, why);
    }

    /** Takes the record out of the state; a will that is owed has become an obligation before. */
    void remove(ClientRecord client, Removal why) {
        data.obligations.dropExpiry(client.clientId());
        data.subscriptions.forgetAll(client);
        client.online = false;
        data.clients.remove(client.clientId());
        data.nodeFeeds.remove(client.clientId());
        data.commonFeeds.remove(client.clientId());
        if (LinkIds.isDataSession(client.clientId())) {
            data.linkSessions.computeIfPresent(LinkIds.nameOfSession(client.clientId()), (name, ids) -> {
                ids.remove(client.clientId());
                return ids.isEmpty() ? null : ids;
            });
        }
        data.copies.change(client.inbox, null);
        data.observer().removed(client, why);
    }

    // ---- subscriptions

    CommandReply subscribe(Command.Subscribe command) {
        ClientRecord client = data.clients.get(command.clientId());
        CommandReply reply = numbered(client, command.number(), it -> data.subscriptions.subscribe(it, command));
        if (command.report()) {
            data.observer().reportWanted(command.origin(), data.appliedIndex);
        }
        return reply;
    }

    CommandReply unsubscribe(Command.Unsubscribe command) {
        ClientRecord client = data.clients.get(command.clientId());
        return numbered(client, command.number(), it -> data.subscriptions.unsubscribe(it, command));
    }

    private CommandReply numbered(ClientRecord client, long number, Function<ClientRecord, CommandReply> action) {
        if (number <= client.lastNumber) {
            return number == client.lastNumber ? client.lastReply : new CommandReply.Refused(Reason.NOT_APPLICABLE);
        }
        data.touch(client);
        CommandReply reply = action.apply(client);
        client.lastNumber = number;
        client.lastReply = reply;
        return reply;
    }
}
