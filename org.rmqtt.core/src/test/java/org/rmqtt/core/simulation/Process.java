package org.rmqtt.core.simulation;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.rmqtt.core.copies.CopyKeeper;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.session.inbox.Inbox;
import org.rmqtt.core.session.inbox.InboxCopy;
import org.rmqtt.core.session.inbox.InboxUpdate;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.CommandReply;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.core.state.StatesWithInboxes;

/** The memory of a node: its copy of the state, inboxes that it keeps and those that it leads. */
final class Process {
    final World world;
    final Node node;
    final long instance;
    final BrokerState state = StatesWithInboxes.create();
    final Routing routing = new Routing(this);
    final Serving serving = new Serving(this);
    final Map<String, Led> led = new TreeMap<>();
    final Set<Long> suspects = new TreeSet<>();
    private final Map<String, InboxCopy<Message>> copies = new TreeMap<>();
    /** Copies that are not on the disk yet, with the node that waits for them. */
    private final Map<String, Long> unwritten = new TreeMap<>();

    private final Map<String, ClientRecord> known = new HashMap<>();
    private final Map<Command, ReplyHandler> submitted = new LinkedHashMap<>();
    private final CopyKeeper keeper = new CopyKeeper(state::client, state::clients, this::fill, this::submit, () -> {});
    private int applied;
    private boolean isAnnounced;

    /** The life in which it takes part, or null before it has applied its beginning. */
    NodeRef self;

    Process(World world, Node node, long instance) {
        this.world = world;
        this.node = node;
        this.instance = instance;
        state.observe(keeper);
    }

    // ---- the state

    void applyNext() {
        if (applied == world.log.size()) {
            return;
        }
        Command command = world.log.get(applied++);
        CommandReply reply = state.apply(applied, command);
        ReplyHandler waiting = submitted.remove(command);
        if (waiting != null) {
            waiting.onReply(reply);
        }
        if (command instanceof Command.NodeUp up) {
            led.values().stream().filter(here -> here.inbox != null).forEach(here -> here.inbox.restarted(up.nodeId()));
        }
        if (self != null && !state.isUp(self)) {
            leave();
        }
        boolean comesUp = reply instanceof CommandReply.Up up
                && command instanceof Command.NodeUp mine
                && mine.instance() == instance
                && state.isUp(up.node())
                && self == null;
        if (comesUp) {
            self = ((CommandReply.Up) reply).node();
            known.clear();
        }
        if (self != null) {
            for (String client : world.clientIds()) {
                ClientRecord now = state.client(client);
                if (now != null && now.inbox() != null) {
                    ClientRecord old = known.put(client, now.copy());
                    if (old == null || !old.inbox().equals(now.inbox())) {
                        placed(now, old);
                    }
                }
            }
            routing.forgetTheDead();
            if (command instanceof Command.Claim claim && reply instanceof CommandReply.Claimed) {
                serving.claimed(claim);
            }
        }
    }

    long applied() {
        return applied;
    }

    /** Others have declared this node down: nothing that it holds counts before it is up again. */
    private void leave() {
        self = null;
        isAnnounced = false;
        keeper.forget();
        List.copyOf(led.keySet()).forEach(this::stopLeading);
        serving.closeAll();
    }

    private void placed(ClientRecord now, ClientRecord old) {
        String client = now.clientId();
        InboxPlace place = now.inbox();
        boolean isNamed = place.copies().contains(node.id);
        if (old == null || old.inbox().id() != place.id()) {
            find(client, place, isNamed);
        }
        boolean isNewTerm = old == null || old.inbox().term() != place.term();
        if (isNewTerm) {
            stopLeading(client);
            if (old != null) {
                routing.moved(client, old.owner(), old.inbox().term(), now);
            }
        }
        if (place.isDroppedBy(node.id) && world.holds(Rule.OLD_CONTENTS_ARE_DROPPED)) {
            copies.remove(client);
            node.disk.remove(client);
        }
        if (isNewTerm && now.owner().equals(self)) {
            Led begun = new Led(client, place.term(), this);
            led.put(client, begun);
            boolean has = isNamed || !world.holds(Rule.OLD_CONTENTS_ARE_DROPPED) && copies.containsKey(client);
            if (has && !copies.containsKey(client)) {
                throw new Promises.Broken("who is named has the contents: " + this + " has not those of " + client);
            }
            if (has) {
                begun.begin(world.numbered(copies.remove(client)), place);
            }
        } else if (led.containsKey(client)) {
            led.get(client).placed(place);
        }
    }

    /** What this node has of an inbox when it begins to follow the state. */
    private void find(String client, InboxPlace place, boolean isNamed) {
        Node.Stored stored = node.disk.get(client);
        if (stored != null && stored.session() != place.id()) {
            node.disk.remove(client);
            copies.remove(client);
            stored = null;
        }
        if (!isNamed && world.holds(Rule.OLD_CONTENTS_ARE_DROPPED)) {
            node.disk.remove(client);
            copies.remove(client);
        } else if (!copies.containsKey(client)) {
            if (stored != null) {
                copies.put(client, copyOf(stored.copy()));
            } else if (isNamed) {
                copies.put(client, new InboxCopy<>(place.id()));
            }
        }
    }

    private void stopLeading(String client) {
        Led ended = led.remove(client);
        if (ended != null) {
            if (ended.inbox != null) {
                copies.put(client, ended.inbox.copy());
            }
            ended.end();
            serving.close(client);
        }
    }

    static InboxCopy<Message> copyOf(InboxCopy<Message> copy) {
        return new InboxCopy<>(
                copy.term(), copy.position(), Inbox.of(copy.inbox().image()));
    }

    InboxPlace place(String client) {
        ClientRecord now = state.client(client);
        return now == null ? null : now.inbox();
    }

    boolean hears(long other) {
        return other == node.id
                || !suspects.contains(other) && state.nodes().stream().anyMatch(up -> up.id() == other);
    }

    // ---- frames of other nodes

    void onUpdate(long from, String client, InboxUpdate<Message> update) {
        InboxPlace place = place(client);
        boolean isPresent = place != null && place.term() == update.term();
        if (self == null || led.containsKey(client) || place == null) {
            return;
        }
        InboxCopy<Message> copy = copies.computeIfAbsent(client, id -> new InboxCopy<>(-1, -1, new Inbox<>()));
        if (!isPresent && (world.holds(Rule.A_TERM_ENDS_AT_ITS_COPIES) || copy.term() != update.term())) {
            return;
        }
        if (copy.take(update)) {
            world.promises.reached(client, copy);
            unwritten.put(client, from);
        } else {
            world.send(node.id, from, primary -> primary.onImageWanted(client, update.term(), node.id));
        }
    }

    private void onImageWanted(String client, long term, long by) {
        Led here = led.get(client);
        if (here != null && here.term == term && here.inbox != null) {
            here.inbox.needsImage(by);
        }
    }

    private void onConfirmed(String client, long term, NodeRef by, long configuration, long position) {
        Led here = led.get(client);
        if (here != null && here.term == term && here.inbox != null && state.isUp(by)) {
            here.inbox.confirm(by.id(), configuration, position);
            serving.pump(client);
        }
    }

    /** A new primary asks for the contents. */
    private void onLoad(String client, long term, long by) {
        InboxPlace place = place(client);
        boolean isSealed = place != null && place.term() == term || !world.holds(Rule.CONTENTS_ARE_SEALED);
        InboxCopy<Message> copy = copies.get(client);
        Led here = led.get(client);
        if (copy == null && here != null && here.inbox != null) {
            copy = here.inbox.copy();
        }
        if (self != null && isSealed && place != null && place.copies().contains(node.id) && copy != null) {
            InboxCopy<Message> contents = copyOf(copy);
            world.send(node.id, by, primary -> primary.onLoaded(client, term, contents));
        }
    }

    private void onLoaded(String client, long term, InboxCopy<Message> contents) {
        Led here = led.get(client);
        if (here != null && here.term == term && here.inbox == null) {
            here.begin(world.numbered(contents), place(client));
            serving.pump(client);
        }
    }

    // ---- the disk

    /** Writes what has changed, all together, and says so. */
    void write() {
        NodeRef by = self;
        for (String client : self == null ? List.<String>of() : List.copyOf(unwritten.keySet())) {
            InboxPlace place = place(client);
            InboxCopy<Message> copy = copies.get(client);
            if (copy != null && place != null) {
                node.disk.put(client, new Node.Stored(place.id(), copyOf(copy)));
                long term = copy.term();
                long position = copy.position();
                world.send(
                        node.id,
                        unwritten.get(client),
                        it -> it.onConfirmed(client, term, by, place.configuration(), position));
            }
        }
        unwritten.clear();
        led.forEach((client, here) -> {
            if (here.inbox != null && here.inbox.confirmed(node.id) < here.inbox.position()) {
                InboxCopy<Message> copy = here.inbox.copy();
                world.promises.reached(client, copy);
                node.disk.put(client, new Node.Stored(place(client).id(), copy));
                here.inbox.confirm(node.id, place(client).configuration(), copy.position());
                serving.pump(client);
            }
        });
    }

    // ---- what it does by itself

    /** Sends again what has no answer, and sees to it that each inbox has two copies. */
    void tick() {
        if (self == null) {
            if (!isAnnounced || world.random.nextInt(4) == 0) {
                isAnnounced = true;
                world.propose(this, new Command.NodeUp(node.id, instance, 1, StatesWithInboxes.LEVEL, 0, node.store));
            }
            return;
        }
        routing.sendAgain();
        led.forEach((client, here) -> {
            if (here.inbox == null) {
                for (long copy : place(client).copies()) {
                    world.send(node.id, copy, it -> it.onLoad(client, here.term, node.id));
                }
            } else {
                here.followers().forEach(copy -> update(client, here, copy));
            }
        });
        if (world.random.nextInt(4) == 0) {
            // the log does not say what has become of them
            List<ReplyHandler> unanswered = List.copyOf(submitted.values());
            submitted.clear();
            unanswered.forEach(each -> each.onReply(new CommandReply.Refused(CommandReply.Reason.UNAVAILABLE)));
        }
        keeper.look(
                self,
                state.nodes().stream()
                        .filter(up -> up.id() != node.id && hears(up.id()))
                        .toList());
        takeFromTheSilent();
    }

    private void submit(Command command, ReplyHandler reply) {
        submitted.put(command, reply);
        world.propose(this, command);
    }

    private void fill(String client, long configuration, Set<Long> nodes, Consumer<Boolean> done) {
        Led here = led.get(client);
        if (here == null || here.inbox == null) {
            done.accept(false);
        } else {
            here.fill(configuration, nodes, done);
        }
    }

    private void update(String client, Led here, long copy) {
        if (copy != node.id && here.inbox.confirmed(copy) < here.inbox.position()) {
            InboxUpdate<Message> update = here.inbox.update(copy);
            world.send(node.id, copy, it -> it.onUpdate(node.id, client, update));
        }
    }

    /** A copy becomes the primary if that one is silent and its client is away. */
    private void takeFromTheSilent() {
        for (String client : copies.keySet()) {
            ClientRecord record = state.client(client);
            if (record != null
                    && !record.isOnline()
                    && !hears(record.owner().id())
                    && record.inbox().copies().contains(node.id)) {
                world.propose(
                        this,
                        new Command.Promote(
                                self,
                                node.id,
                                List.of(new Command.Inbox(client, record.inbox().configuration()))));
            }
        }
    }

    InboxCopy<Message> copy(String client) {
        Led here = led.get(client);
        return here != null && here.inbox != null ? here.inbox.copy() : copies.get(client);
    }

    @Override
    public String toString() {
        return node + " (" + instance + ")";
    }
}
