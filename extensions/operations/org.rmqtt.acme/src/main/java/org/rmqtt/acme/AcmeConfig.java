package org.rmqtt.acme;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-acme.toml}. */
@ObjectClassDefinition(name = "RMQTT ACME", description = "Obtains and renews a certificate from an ACME CA.")
@MoreKeys(checks = AcmeCheck.class)
public @interface AcmeConfig {
    /** The names in the certificate. */
    @AttributeDefinition(
            name = "Hosts",
            description =
                    "The DNS names in the certificate. A change orders a new one. Without any, the plug-in is idle.")
    @Takes(pattern = "([A-Za-z0-9][A-Za-z0-9-]*\\.)*[A-Za-z][A-Za-z0-9-]*", expected = "a DNS name without a wildcard")
    String[] hosts() default {};

    /** The user's consent. */
    @AttributeDefinition(
            name = "Accept the terms",
            description = "Whether you accept the CA's terms of service. `hosts` requires it.")
    @Takes
    boolean accept__terms() default false;

    /** The CA. */
    @AttributeDefinition(name = "Directory", description = "The CA's directory URL. A change orders a new certificate.")
    @Takes(schemes = "https")
    String directory() default "https://acme-v02.api.letsencrypt.org/directory";

    /** The account's contact. */
    @AttributeDefinition(name = "Email", description = "The contact address of a new account, if the CA requires one.")
    @Takes(pattern = "[\\w.+-]+@[\\w.-]+", expected = "an email address")
    String email() default "";

    /** The result. */
    @AttributeDefinition(
            name = "File",
            description = "The PEM file that the plug-in overwrites with the certificate chain and its key."
                    + " A relative name is next to `rmqtt.toml`.")
    @Takes
    String file() default "acme.pem";

    /** Where challenges are answered. */
    @AttributeDefinition(
            name = "Challenge address",
            description =
                    "The address on which the node answers HTTP-01 challenges. Port 80 of each host must lead there.")
    @Takes(Takes.Form.ADDRESS)
    String challenge__addr() default "0.0.0.0:80";

    /** The first backoff. */
    @AttributeDefinition(
            name = "Retry interval",
            description =
                    "The wait after a failed order. It doubles with each further failure, up to 128 times this value.")
    @Takes(value = Takes.Form.DURATION, from = "1s", to = "1h")
    String retry__interval() default "2m";

    /** Whom to trust. */
    @AttributeDefinition(
            name = "CA certificates",
            description = "PEM file with the CA certificates that verify the directory's server."
                    + " If empty, the JDK trust store is used.")
    @Takes
    String ca__certificate() default "";
}
