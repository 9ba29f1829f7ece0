package org.rmqtt.oidc;

import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Takes;

/** The keys of {@code rmqtt-oidc.toml}. */
@ObjectClassDefinition(
        name = "RMQTT OpenID Connect",
        description = "Single sign-on for operators. Changes apply to new sign-ins immediately.")
@MoreKeys(checks = OidcCheck.class)
public @interface OidcConfig {
    @AttributeDefinition(
            name = "Issuer",
            description = "The provider's issuer URL. It must be `https://`, except on a loopback address. Required.")
    @Takes
    String issuer() default "";

    @AttributeDefinition(name = "Client ID", description = "The broker's client ID at the provider. Required.")
    @Takes
    String client__id() default "";

    @AttributeDefinition(
            name = "Client secret",
            description = "The client's secret. Required.",
            type = AttributeType.PASSWORD)
    @Takes
    String client__secret() default "";

    @AttributeDefinition(
            name = "Client authentication",
            description = "How the secret is sent. It must be the method that the client is registered with.")
    @Takes(words = {"client_secret_basic", "client_secret_post"})
    String client__auth__method() default "client_secret_basic";

    @AttributeDefinition(
            name = "OAuth scopes",
            description =
                    "The OAuth scopes to request besides `openid`. Some providers send groups only with `groups`.")
    @Takes
    String[] oauth__scopes() default {"profile", "email"};

    @AttributeDefinition(
            name = "Groups claim",
            description =
                    "The claim that lists the user's groups. Dots select a nested claim, as in `realm_access.roles`.")
    @Takes
    String groups__claim() default "groups";

    @AttributeDefinition(name = "Groups that may read", description = "The groups that get the scope `read`.")
    @Takes(Takes.Form.CHOICES)
    String[] groups_read() default {};

    @AttributeDefinition(name = "Groups that may operate", description = "The groups that get the scope `operate`.")
    @Takes(Takes.Form.CHOICES)
    String[] groups_operate() default {};

    @AttributeDefinition(
            name = "Groups that may administer",
            description = "The groups that get the scope `administer`.")
    @Takes(Takes.Form.CHOICES)
    String[] groups_administer() default {};

    @AttributeDefinition(
            name = "CA certificates",
            description =
                    "A PEM file with the CA certificates to trust for the provider. If empty, the JDK trust store is used.")
    @Takes
    String tls_ca() default "";

    @AttributeDefinition(name = "Timeout", description = "The timeout of each request to the provider.")
    @Takes(value = Takes.Form.DURATION, from = "100ms", to = "1m")
    String timeout() default "5s";
}
