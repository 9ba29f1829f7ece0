package org.rmqtt.auth.file;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files that one version of the settings names, each read once. A method throws an {@link IllegalArgumentException} for an invalid file. */
final class AccessFiles {
    private static final Logger LOG = LoggerFactory.getLogger(AccessFiles.class);
    private static final int MAX_PROBLEMS = 20;

    private final Map<Path, LoadedFile<AclFile>> acls = new LinkedHashMap<>();
    private final Map<Path, LoadedFile<DynamicSecurity>> dynamicSecurity = new LinkedHashMap<>();
    private final Map<Path, LoadedFile<Map<String, PasswordFile.User>>> passwords = new LinkedHashMap<>();

    LoadedFile<AclFile> acl(Path path) {
        return acls.computeIfAbsent(path, file -> new LoadedFile<>("ACL file", file, AclFile::new));
    }

    LoadedFile<DynamicSecurity> dynamicSecurity(Path path) {
        return dynamicSecurity.computeIfAbsent(
                path, file -> new LoadedFile<>("dynamic security file", file, DynamicSecurityParser::parse));
    }

    LoadedFile<Map<String, PasswordFile.User>> passwords(Path path) {
        return passwords.computeIfAbsent(path, file -> new LoadedFile<>("password file", file, AccessFiles::users));
    }

    private static Map<String, PasswordFile.User> users(Path path, String text) {
        List<String> problems = new ArrayList<>();
        Map<String, PasswordFile.User> users = new PasswordFile(path).parse(text, problems::add);
        problems.stream().limit(MAX_PROBLEMS).forEach(problem -> LOG.error("{}", problem));
        return users;
    }

    List<LoadedFile<?>> all() {
        return Stream.of(acls, dynamicSecurity, passwords)
                .<LoadedFile<?>>flatMap(files -> files.values().stream())
                .toList();
    }
}
