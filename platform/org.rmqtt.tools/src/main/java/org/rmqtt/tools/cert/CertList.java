package org.rmqtt.tools.cert;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;

/** {@code rmqttd cert list}, which needs no key and changes nothing. */
public final class CertList {
    private CertList() {}

    /** Prints a row for each certificate. */
    public static void print(Path root, PrintStream out) throws IOException {
        CaDirectory directory = new CaDirectory(root);
        List<X509CRL> crls = directory.crls();
        List<Issued> all = directory.all();
        int width = all.stream().mapToInt(each -> each.name().length()).reduce("NAME".length(), Math::max);
        String row = "%-" + width + "s  %-6s  %-7s  %-10s  %s%n";
        out.printf(row, "NAME", "KIND", "STATUS", "EXPIRES", "SERIAL");
        for (Issued each : all) {
            String validity = each.expiry().isBefore(Instant.now()) ? "expired" : "valid";
            out.printf(
                    row,
                    each.name(),
                    each.kind(),
                    isRevoked(each, crls) ? "revoked" : validity,
                    LocalDate.ofInstant(each.expiry(), ZoneOffset.UTC),
                    each.serial());
        }
        all.stream()
                .filter(each -> isRevoked(each, crls) && !crls.get(0).isRevoked(each.certificate()))
                .map(Issued::name)
                .distinct()
                .forEach(name -> out.println("Warning: " + root.resolve(CaDirectory.CRL)
                        + " is outdated, and lacks a revocation of " + name + "; repeat that `rmqttd cert revoke`"));
    }

    private static boolean isRevoked(Issued issued, List<X509CRL> crls) {
        return crls.stream().anyMatch(list -> list.isRevoked(issued.certificate()));
    }
}
