package org.rmqtt.core.routing;

import java.util.Arrays;

/**
 * What subscribes to a filter that has or had more than one subscriber, or a shared one: the subscribers of this node by
 * loop, the other nodes that have any, and the shared groups. One thread at a time writes; any number read.
 */
final class ManyRoutes implements FilterRoutes {

    private static final RemoteNode[] NO_REMOTES = {};
    private static final int[] NO_COUNTS = {};

    private final String filter;
    private volatile LocalSubscribers local;

    /** Null until the first shared subscription. */
    private volatile SharedGroups groups;

    private volatile long[] remoteNodes = NO_NODES;

    /** The kinds of subscribers that those nodes have, and how many of each. */
    private volatile RemoteNode[] remotes = NO_REMOTES;

    private int[] remoteCounts = NO_COUNTS;
    private volatile int remoteCount;

    ManyRoutes(String filter) {
        this.filter = filter;
    }

    @Override
    public LocalSubscribers local() {
        LocalSubscribers here = local;
        return here == null ? LoopLists.NOBODY : here;
    }

    @Override
    public SharedGroup[] groups() {
        SharedGroups current = groups;
        return current == null ? NO_GROUPS : current.all();
    }

    @Override
    public long[] remoteNodes() {
        return remoteNodes;
    }

    @Override
    public int remoteCount() {
        return remoteCount;
    }

    @Override
    public SharedGroup group(String filterOfGroup, String name) {
        return filter.equals(filterOfGroup) ? group(name) : null;
    }

    /** Adds a subscriber of this node, which has so many loops. */
    void addLocal(LocalSubscription subscription, int loops) {
        LocalSubscribers here = local;
        if (here == null) {
            local = subscription;
        } else if (here instanceof LoopLists lists) {
            lists.add(subscription);
        } else {
            LoopLists lists = new LoopLists(loops);
            lists.add((LocalSubscription) here);
            lists.add(subscription);
            local = lists;
        }
    }

    void removeLocal(LocalSubscription subscription) {
        if (local instanceof LoopLists lists) {
            lists.remove(subscription);
        }
        if (local == subscription || local.loopMask() == 0) {
            local = null;
        }
    }

    /** Adds a subscriber of another node. */
    void addRemote(RemoteNode node) {
        int place = Arrays.asList(remotes).indexOf(node);
        if (place < 0) {
            place = remotes.length;
            RemoteNode[] grown = Arrays.copyOf(remotes, place + 1);
            grown[place] = node;
            setRemotes(grown);
        }
        remoteCounts[place]++;
        remoteCount = remoteCount + 1;
    }

    void removeRemote(RemoteNode node) {
        int place = Arrays.asList(remotes).indexOf(node);
        remoteCount = remoteCount - (place >= 0 ? 1 : 0);
        if (place >= 0 && --remoteCounts[place] == 0) {
            int last = remotes.length - 1;
            RemoteNode[] shrunk = remotes.clone();
            shrunk[place] = shrunk[last];
            remoteCounts[place] = remoteCounts[last];
            setRemotes(Arrays.copyOf(shrunk, last));
        }
    }

    private void setRemotes(RemoteNode[] all) {
        remotes = all;
        remoteCounts = Arrays.copyOf(remoteCounts, all.length);
        remoteNodes = all.length == 1
                ? all[0].remoteNodes()
                : Arrays.stream(all).mapToLong(RemoteNode::id).distinct().toArray();
    }

    @Override
    public boolean isPersistentAt(long nodeId) {
        for (RemoteNode each : remotes) {
            if (each.isPersistentAt(nodeId)) {
                return true;
            }
        }
        return false;
    }

    SharedGroup group(String name) {
        SharedGroups current = groups;
        return current == null ? null : current.get(name);
    }

    SharedGroup groupOrNew(String name) {
        SharedGroup group = group(name);
        if (group == null) {
            group = new SharedGroup(name);
            if (groups == null) {
                groups = new SharedGroups();
            }
            groups.add(group);
        }
        return group;
    }

    void dropGroup(SharedGroup group) {
        groups.remove(group);
    }

    boolean isEmpty() {
        return local == null && (groups == null || groups.isEmpty()) && remoteNodes.length == 0;
    }
}
