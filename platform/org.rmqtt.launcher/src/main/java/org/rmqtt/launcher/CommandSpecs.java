package org.rmqtt.launcher;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Declares all commands and options of {@code rmqttd}, also those that a tool's jar runs, so that {@code --help} loads no tool. */
final class CommandSpecs {
    private CommandSpecs() {}

    static CommandSpec rmqttd() {
        CommandBuilder root = CommandBuilder.command(
                "rmqttd",
                "An MQTT broker whose plug-ins can be installed, updated and removed while clients stay connected.");
        addStartOptions(root.nodeOptions());
        root.add(OptionSpec.builder("-V", "--version").versionHelp(true), "Prints the version.");
        addBackup(root);
        addCert(root);
        addCheck(root);
        addCluster(root);
        root.subcommand("dashboard", "Prints a link that signs in to the dashboard once, within ten minutes.")
                .nodeOptions();
        addImport(root);
        addInit(root);
        addLink(root);
        addNewPlugin(root);
        addPasswd(root);
        addRestore(root);
        addShell(root);
        root.subcommand("stop", "Shuts a running node down gracefully, and waits until it has exited.")
                .nodeOptions();
        addStore(root);
        root.subcommand("user", "Manages the MQTT users of a running broker or cluster.")
                .subcommand(
                        "add",
                        "Adds a user on all nodes, and prints its generated password once. Starts rmqtt-auth-file if necessary.")
                .parameter("NAME", "The user name.")
                .nodeOptions();
        return root.spec();
    }

    private static void addStartOptions(CommandBuilder command) {
        command.list("--plugins-default-startups", "NAME", "The plug-ins to start.")
                .list("--node-grpc-addrs", "ID@HOST:PORT", "The gRPC addresses of all nodes.")
                .list("--raft-peer-addrs", "ID@HOST:PORT", "The Raft addresses of all nodes.")
                .option("--raft-leader-id", Integer.class, "N", "The preferred leader; 0 for none.")
                .flag(
                        "--bootstrap-majority",
                        "Forms a new cluster from a majority of the listed nodes. Use it manually, once, on one node.")
                .option(
                        "--plugins-dir",
                        "DIR",
                        "A directory of plug-in jars. They are installed, updated and removed while the broker runs.");
    }

    private static void addBackup(CommandBuilder root) {
        root.subcommand(
                        "backup",
                        "Writes one archive with the data, the configuration, the keys and the deployed plug-ins of a running or stopped node.")
                .parameter("FILE", "The zip file to write, or - for standard output.")
                .flag("--force", "Replaces FILE if it exists.")
                .option(
                        "--plugins-dir",
                        "DIR",
                        "The directory of plug-in jars. Default: that of the node's last start.")
                .nodeOptions();
    }

    private static void addCert(CommandBuilder root) {
        String directory = "The directory that init has written.";
        String listedName = "The name that list shows.";
        CommandBuilder cert = root.subcommand("cert", "Manages certificates with the CA that init has created.");
        CommandBuilder issue = cert.subcommand(
                        "issue", "Issues a certificate, with a new key or from a CSR. It overwrites nothing.")
                .parameter("DIR", directory)
                .parameter("KIND", "device, server, or node for an added node of a cluster.")
                .parameter("NAME", "The user name of a device, or the host of a server or node.");
        cert.subcommand("list", "Lists the certificates.").parameter("DIR", directory);
        CommandBuilder renew = cert.subcommand(
                        "renew", "Replaces a certificate by a new one, by default for the same key.")
                .parameter("DIR", directory)
                .parameter("NAME", listedName)
                .flag("--new-key", "Also replaces the private key by a new one.");
        CommandBuilder revoke = cert.subcommand(
                        "revoke", "Revokes all certificates of a name. The broker disconnects the device.")
                .parameter("DIR", directory)
                .parameter("NAME", listedName)
                .flag(
                        "--serial",
                        "NAME is the hexadecimal serial number of one certificate, which need not be listed.");
        CommandBuilder listen = cert.subcommand(
                        "listen", "Adds a listener on which devices log in with their certificates.")
                .parameter("DIR", directory)
                .option("--addr", "HOST:PORT", "Its address. Default: 0.0.0.0:8884.");
        for (CommandBuilder each : List.of(issue, renew)) {
            each.option("--csr", "FILE", "A certificate signing request. Only its public key is used.")
                    .option("--host", "NAMES", "Further names or addresses of a server or node, with commas.")
                    .option("--days", "N", "The validity. Default: 820.");
        }
        for (CommandBuilder each : List.of(issue, renew, revoke, listen)) {
            each.option("--ca-key", "FILE", "The CA's private key. Default: ca.key in DIR.");
        }
    }

    private static void addCheck(CommandBuilder root) {
        CommandBuilder check = root.subcommand(
                        "check",
                        "Validates the configuration and explains each key, without starting the broker. Exit code: 0 valid, 1 warnings, 2 errors.")
                .nodeOptions()
                .option(
                        "--reference",
                        "PLUGIN",
                        "Prints the keys that a plug-in declares, as a Markdown page, instead of checking.")
                .flag("--production", "Also goes through the production checklist. An open item gives exit code 1.")
                .flag("--rollback", "Also warns of each key or value that the previous release does not accept.");
        addStartOptions(check);
    }

    private static void addCluster(CommandBuilder root) {
        CommandBuilder cluster = root.subcommand(
                        "cluster",
                        "Backs up, restores, recovers or updates the cluster. The request reaches a running node through its data directory.")
                .nodeOptions();
        cluster.subcommand("backup", "Writes a backup of the cluster state to a file.")
                .path("FILE", "The file to write.")
                .nodeOptions();
        cluster.subcommand(
                        "restore",
                        "Creates a new single-node cluster from a backup. The node must run alone, with an empty storage.dir.")
                .path("FILE", "The file to read.")
                .nodeOptions();
        cluster.subcommand(
                        "recover",
                        "Creates a new single-node cluster from this node's persisted state, after the quorum is permanently lost.")
                .nodeOptions()
                .add(
                        OptionSpec.builder("--yes-lose-uncommitted").required(true),
                        "Confirms that data stored only on the lost nodes may be lost.");
        cluster.subcommand("zones", "Shows which zones the cluster could lose now.")
                .nodeOptions();
        cluster.subcommand(
                        "status", "Shows whether the last update can be rolled back, and which keys to remove first.")
                .nodeOptions();
        cluster.subcommand(
                        "finalize", "Finalizes the last update, also on a single node. It cannot be rolled back then.")
                .nodeOptions();
    }

    private static void addImport(CommandBuilder root) {
        root.subcommand(
                        "import",
                        "Converts Mosquitto's configuration, and copies its sessions and retained messages. Exit code: 0 complete, 1 something was not carried over, 2 error.")
                .parameter("BROKER", "The other broker: mosquitto.")
                .parameter("FILE", "Its configuration file.")
                .option("--out", "DIR", "The directory for the new configuration. Default: imported.")
                .option("--data-dir", "DIR", "The data directory that receives them. Default: data/1.")
                .flag(
                        "--force",
                        "Overwrites configuration files. Session storage that a broker has used is never overwritten.")
                .option("--db", "FILE", "The stopped Mosquitto's mosquitto.db or SQLite file. Default: from FILE.")
                .flag("--no-sessions", "Does not copy sessions and their queued messages.")
                .flag("--no-retained", "Does not copy retained messages.")
                .option(
                        "--from",
                        "URL",
                        "Mosquitto's address, as tcp://host:port or tls://host:port. Default: a listener of FILE.")
                .option(
                        "--username",
                        "NAME",
                        "A user who may read all topics. The password is read from the terminal or standard input.")
                .option("--cafile", "FILE", "The CA certificate for a tls:// address.")
                .option("--cert", "FILE", "A client certificate.")
                .option("--key", "FILE", "Its private key.");
    }

    private static void addInit(CommandBuilder root) {
        root.subcommand(
                        "init",
                        "Writes a configuration with TLS, a first user, access rules and an API token. It overwrites nothing. On a terminal, it asks for what the options leave open.")
                .parameter("DIR", "The directory for the files.")
                .option(
                        "--host",
                        "NAMES",
                        "The names or addresses that clients connect to, with commas. Default: localhost.")
                .option("--user", "NAME", "The first user, who gets a random password. Default: admin.")
                .option(
                        "--cert",
                        "FILE",
                        "The server's certificate chain, as PEM. Default: none, for one from a new CA.")
                .option("--key", "FILE", "Its private key.")
                .flag("--acme", "Obtains and renews a public certificate for --host. The CA connects to port 80.")
                .option("--acme-url", "URL", "The directory of the ACME CA. Default: that of Let's Encrypt.")
                .flag("--accept-terms", "Accepts the terms of service of the ACME CA.")
                .option("--alarm-url", "URL", "A web-hook for alarms. Default: log/alarms.log in the data directory.")
                .option(
                        "--when-full",
                        "ACTION",
                        "What a full disk does: refuse publishers, or evict the sessions offline longest. Default: refuse.")
                .option("--nodes", "HOSTS", "The nodes of a Raft cluster, with commas. Each gets a directory in DIR.")
                .option(
                        "--install-dir",
                        "DIR",
                        "Where the broker will find the files. Default: DIR; with --nodes, /etc/rmqtt.");
    }

    private static void addLink(CommandBuilder root) {
        CommandBuilder link =
                root.subcommand("link", "Links this broker or cluster to another one. It may be running or stopped.");
        link.subcommand("add", "At the hub: grants a link with a new secret, and writes the file for the site.")
                .nodeOptions()
                .parameter("NAME", "The name of the link. Each site needs its own.")
                .option("--in", String[].class, "FILTER", "A topic filter that the site may send. Repeat it for more.")
                .option(
                        "--out",
                        String[].class,
                        "FILTER",
                        "A topic filter that the site may receive. Repeat it for more.")
                .option("--prefix", "TOPIC", "Puts the site's topics below this one at the hub, such as plants/7/.")
                .option("--tenant", "NAME", "The tenant of the listener that the site dials. Default: none.")
                .option(
                        "--server",
                        "ADDRESS",
                        "The host, host:port or URL that the site dials, or several with commas between them. Default: the TLS listener, by its certificate's name.")
                .option(
                        "--ca",
                        "FILE",
                        "The CA that the site trusts. Default: the issuer of the listener's certificate.")
                .option("--output", "FILE", "The site's file, or - for standard output. Default: NAME-link.toml.")
                .flag("--replace", "Gives an existing grant a new secret. Topics that are not given stay.");
        link.subcommand("join", "At the site: adds the link from the file that link add has written.")
                .nodeOptions()
                .parameter("FILE", "That file, or - for standard input.")
                .flag("--replace", "Replaces the address, the secret and the topics of an existing link.");
        link.subcommand("remove", "Removes a link or a grant from this side.")
                .nodeOptions()
                .parameter("NAME", "Its name.");
    }

    private static void addNewPlugin(CommandBuilder root) {
        root.subcommand("new-plugin", "Creates a Maven project for a plug-in, with an example and its test.")
                .path("DIR", "The project's directory, which must be new or empty.")
                .option("--name", "NAME", "The plug-in's name, such as payload-limit. Default: the name of DIR.")
                .option(
                        "--package",
                        "PACKAGE",
                        "The Java package and Maven group id. Default: com.example.NAME, without hyphens.");
    }

    private static void addPasswd(CommandBuilder root) {
        root.subcommand(
                        "passwd",
                        "Adds a user to a password file of rmqtt-auth-file, or changes the user's password. Prompts for the password, or reads it from the first line of standard input.")
                .path("FILE", "The password file, such as config/passwd. It is created if it does not exist.")
                .parameter(String.class, "0..1", "USER", "The user name.")
                .add(OptionSpec.builder("-D", "--delete"), "Removes the user.")
                .flag(
                        "--generate",
                        "Generates a random secret as the password, and prints it once. Use this for devices: their logins need no slow hash.")
                .option(
                        "--names",
                        "LIST",
                        "Generates a secret for each name in this file, which has one per line or is CSV with the names in its first column. Prints NAME:SECRET for each.")
                .flag("--header", "Skips the first row of LIST.")
                .flag("--no-header", "Reads the first row of LIST as a user, even if it looks like a header.")
                .flag("--replace", "Allows a generated secret to replace the password of an existing user.");
    }

    private static void addRestore(CommandBuilder root) {
        root.subcommand(
                        "restore",
                        "Verifies an archive of 'rmqttd backup' or of the HTTP API, and restores a stopped node from it.")
                .parameter("FILE", "The zip file to read, or - for standard input.")
                .flag("--force", "Replaces existing data and files. They are moved aside, not deleted.")
                .flag("--keep-config", "Leaves the configuration, password and key files as they are.")
                .flag("--new-cluster", "On exactly one node of a cluster: restores the cluster state too.")
                .flag("--join", "On each other node: it gets the cluster state from the cluster.")
                .option("--plugins-dir", "DIR", "The directory that receives the plug-in jars.")
                .nodeOptions();
    }

    private static void addShell(CommandBuilder root) {
        CommandBuilder shell = root.subcommand(
                        "shell",
                        "Runs a command on a running node and prints the result. Without COMMAND, reads commands from standard input. 'help' lists the commands.")
                .parameter(String[].class, "0..*", "COMMAND", "The command with its arguments.")
                .nodeOptions()
                .flag("--json", "Prints the result as JSON.")
                .flag("--local", "Queries only this node.");
        shell.spec().parser().stopAtPositional(true);
    }

    private static void addStore(CommandBuilder root) {
        String directory = "The store directory: sessions in the data directory by default. No node may have it open.";
        CommandBuilder store = root.subcommand("store", "Maintains the session store of a node.");
        store.subcommand("check", "Reports the contents of the store and any corruption. Changes nothing.")
                .path("DIR", directory);
        store.subcommand("compact", "Reclaims the disk space of obsolete records.")
                .path("DIR", directory);
        store.subcommand("export", "Exports all records as JSON Lines.")
                .path("DIR", directory)
                .path("FILE", "The file to write, or - for standard output.");
        store.subcommand("import", "Creates a new store from an export.")
                .path("DIR", directory)
                .path("FILE", "The file to read, or - for standard input.");
        store.subcommand("backup", "Makes a running node copy its store to a new directory.")
                .path("DIR", "The target directory. It must be empty or not exist.")
                .nodeOptions();
    }
}
