package org.rmqtt.launcher;

import java.util.stream.Collectors;

/** How the commands of the shell are used. It is here so that it needs no node. */
final class ShellHelp {
    static final String TEXT = """
            Inspect the cluster:
              health                            active alarms; exit code 1 if there are any
              clients [PART]                    sessions whose client ID contains PART
              subs [CLIENT]                     the subscriptions of one client, or of all
              routes [TOPIC]                    the subscribers that match a topic
              retained [FILTER]                 retained messages
              cluster                           members, leader and log, as this node sees them
              zones                             which zones could be lost now; exit code 1 unless all could
              status                            whether the last update can be rolled back, and the keys to remove first
              plugins                           plug-ins and their states
              stats                             gauges, such as connections
              metrics                           counters, such as messages received
              bans                              active bans
              config show [PREFIX]              this node's settings, their sources and what they override
              config history                    the latest versions of the cluster configuration
            Change the cluster:
              publish [-q QOS] [-r] TOPIC TEXT  publishes a message; -r retains it
              kick CLIENT                       disconnects a client and deletes its session
              user add NAME                     adds an MQTT user, and prints its generated password
              ban KIND VALUE TIME [REASON]      bans a clientid, username or ipaddr for 1h, 7d or forever
              unban KIND VALUE                  removes a ban
              log level [LEVEL]                 shows or sets the log level: trace, debug, info, warn, error, off
              giveup NODE...                    deletes the sessions of permanently lost nodes
              finalize                          finalizes the last update; it cannot be rolled back then
              config set PLUGIN KEY VALUE...    changes a setting of a plug-in
              config unset PLUGIN KEY           removes a setting of a plug-in
              config start|stop PLUGIN          starts or stops a plug-in, persistently
              config rollback VERSION           restores the values from before a version
            Change this node:
              plugins start|stop NAME           starts or stops a plug-in, without changing the configuration
              trace client ID...                logs the events of these clients
              trace topic FILTER...             logs the messages and subscriptions of these topics
              trace off                         stops all tracing
              backup DIR                        copies the session store to a directory
              refresh                           restarts the bundles that use an updated bundle

            Options, before or after a command: --json prints JSON, --local queries only this node.
            "help all" also lists the commands of Felix and of plug-ins; it requires a running node.
            Exit code: 0 success, 1 failure, 2 usage error.
            """;

    private ShellHelp() {}

    /** The lines of one command; empty if it is none of these. */
    static String of(String command) {
        return TEXT.lines()
                .filter(line -> line.startsWith("  " + command + " "))
                .map(line -> "usage: " + line.strip() + "\n")
                .collect(Collectors.joining());
    }

    /** The answer to a line that asks for help; empty if the node has to answer it. */
    static String answer(String line) {
        String[] words = line.strip().split("\\s+");
        if (words[0].equals("help")) {
            return words.length == 1 ? TEXT : of(words[1]);
        }
        return words.length == 2 && words[1].equals("--help") ? of(words[0]) : "";
    }
}
