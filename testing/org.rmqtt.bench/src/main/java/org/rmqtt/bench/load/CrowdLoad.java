package org.rmqtt.bench.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * As many clients as one process may have files, as a program, so that several together are more. It takes a step for each line of its
 * input and answers each with one: connect; subscribe; wait until every client has a message to {@link #EVERYBODY}, again and again.
 */
public final class CrowdLoad extends SteppedLoad {
    /** The topic that all clients have. */
    public static final String EVERYBODY = "fleet/everybody";

    /** So many subscriptions each client has. */
    public static final int SUBSCRIPTIONS = 5;

    private static final int UNDER_WAY = 128;

    private final List<LoadConnection> clients = new ArrayList<>();
    private final int port;

    private CrowdLoad(int port) throws IOException {
        super(port, ProcessHandle.current().pid());
        this.port = port;
    }

    /** Takes the port of a node and the number of clients. */
    public static void main(String[] args) throws IOException {
        try (CrowdLoad load = new CrowdLoad(Integer.parseInt(args[0]))) {
            int count = Integer.parseInt(args[1]);
            for (int step = 0; System.in.read() == '\n'; step++) {
                switch (step) {
                    case 0 -> load.clients.addAll(load.connect(count, UNDER_WAY));
                    case 1 -> load.subscribeAll();
                    default -> load.awaitReceived((step - 1L) * count);
                }
                System.out.println();
            }
        }
    }

    static List<String> filters(int site, int device) {
        List<String> filters = new ArrayList<>(List.of(EVERYBODY));
        while (filters.size() < SUBSCRIPTIONS) {
            filters.add("fleet/site/%05d/device/%06d/command/%d".formatted(site, device, filters.size()));
        }
        return filters;
    }

    private void subscribeAll() throws IOException {
        long before = answers();
        for (int i = 0; i < clients.size(); i++) {
            clients.get(i).subscribe(filters(port, i), 1);
            awaitAnswers(before + i + 1 - UNDER_WAY);
        }
        awaitAnswers(before + clients.size());
    }
}
