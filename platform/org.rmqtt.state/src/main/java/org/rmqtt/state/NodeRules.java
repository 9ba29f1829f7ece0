package org.rmqtt.state;

import java.util.Comparator;
import java.util.List;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply.Reason;
import org.rmqtt.state.StateObserver.Gone;
import org.rmqtt.state.StateObserver.Removal;

/** The rules by which nodes come and go, and what becomes of their clients. */
final class NodeRules {
    private static final long NOBODY = -1;

    private final StateData data;
    private final ClientRules clients;
    private final InboxRules inboxes;

    NodeRules(StateData data, ClientRules clients, InboxRules inboxes) {
        this.data = data;
        this.clients = clients;
        this.inboxes = inboxes;
    }

    CommandReply up(Command.NodeUp command) {
        if (data.level < command.minLevel() || data.level > command.maxLevel()) {
            return new CommandReply.Refused(Reason.LEVEL_NOT_SUPPORTED);
        }
        NodeRecord known = data.nodes.get(command.nodeId());
        if (inboxes.apply()) {
            inboxes.store(command.nodeId(), command.store());
        }
        data.setZone(command.nodeId(), command.zone());
        if (known != null && known.instance() == command.instance()) {
            return new CommandReply.Up(known.ref());
        }
        NodeRef ref = new NodeRef(command.nodeId(), data.appliedIndex);
        if (known != null) {
            data.observer().nodeGone(known.ref(), Gone.DOWN);
        }
        data.nodes.put(
                command.nodeId(), new NodeRecord(ref, command.instance(), command.minLevel(), command.maxLevel()));
        data.observer().nodeUp(ref);
        if (known != null) {
            abandon(known.ref(), Gone.DOWN, ref.id());
        }
        adoptOrphans(ref.id());
        return new CommandReply.Up(ref);
    }

    CommandReply down(Command.NodeDown command) {
        if (!data.isUp(command.node())) {
            return new CommandReply.Refused(Reason.NODE_NOT_UP);
        }
        data.nodes.remove(command.node().id());
        data.observer().nodeGone(command.node(), Gone.DOWN);
        abandon(command.node(), Gone.DOWN, NOBODY);
        return CommandReply.Accepted.INSTANCE;
    }

    CommandReply left(Command.NodeLeft command) {
        if (!data.isUp(command.node())) {
            return new CommandReply.Refused(Reason.NODE_NOT_UP);
        }
        data.nodes.remove(command.node().id());
        data.observer().nodeGone(command.node(), Gone.LEFT);
        if (command.detach()) {
            for (ClientRecord client : data.ownedBy(command.node())) {
                if (data.leavesWithOwner(client)) {
                    data.touch(client);
                    client.will = null;
                    clients.remove(client, Removal.NODE_LEFT);
                }
            }
        }
        abandon(command.node(), Gone.LEFT, NOBODY);
        return CommandReply.Accepted.INSTANCE;
    }

    /** What a node that is gone still held: wills are owed, clean sessions end, persistent ones find an adopter. */
    private void abandon(NodeRef gone, Gone how, long sure) {
        for (ClientRecord client : data.ownedBy(gone)) {
            data.touch(client);
            if (client.online) {
                if (how == Gone.DOWN) {
                    // a node that has just restarted does not observe the state yet
                    data.heaviest(client.clientId(), node -> node != gone.id())
                            .ifPresent(reporter -> data.observer().connectionLost(client, reporter));
                }
                clients.goOffline(client, client.expirySeconds, true);
            }
            if (data.clients.get(client.clientId()) == client) {
                adopt(client, sure);
            }
        }
        data.obligations.reassign(obligation -> obligation.nodeId() == gone.id(), data::adopter);
    }

    /** What was left while no node was up finds an owner again: all nodes may fail and come back. */
    private void adoptOrphans(long sure) {
        data.clients.values().stream()
                .filter(client -> !data.isUp(client.owner))
                .sorted(Comparator.comparing(ClientRecord::clientId))
                .forEach(client -> adopt(client, sure));
        data.obligations.reassign(obligation -> !data.nodes.containsKey(obligation.nodeId()), data::adopter);
    }

    private void adopt(ClientRecord client, long sure) {
        inboxes.heir(client, sure).ifPresent(adopter -> {
            data.touch(client);
            NodeRef old = client.owner;
            client.ownedBy(adopter, data.appliedIndex);
            inboxes.inherited(client);
            data.observer().moved(client, old);
            data.obligations.follow(client);
        });
    }

    int nextLevel() {
        int next = data.level + 1;
        boolean known = !data.nodes.isEmpty() && data.nodes.values().stream().allMatch(node -> node.supports(next));
        return known ? next : 0;
    }

    CommandReply setLevel(Command.SetLevel command) {
        if (command.level() < data.level) {
            return new CommandReply.Refused(Reason.NOT_APPLICABLE);
        }
        boolean known = data.nodes.values().stream().allMatch(node -> node.supports(command.level()));
        if (!known || data.nodes.isEmpty()) {
            return new CommandReply.Refused(Reason.LEVEL_NOT_SUPPORTED);
        }
        data.level = command.level();
        if (inboxes.apply()) {
            inboxes.enlistAll();
        }

        return CommandReply.Accepted.INSTANCE;
    }

    List<NodeRef> nodesBelow(int level) {
        return data.nodes.values().stream()
                .filter(node -> node.maxLevel() < level)
                .map(NodeRecord::ref)
                .toList();
    }
}
