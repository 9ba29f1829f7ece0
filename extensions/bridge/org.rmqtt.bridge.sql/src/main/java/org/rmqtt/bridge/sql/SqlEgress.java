package org.rmqtt.bridge.sql;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Route;
import org.rmqtt.bridge.Site;
import org.rmqtt.expression.Values;

/** {@code rmqtt-bridge-egress-sql}: inserts each message once. */
@Component(
        name = "org.rmqtt.bridge.egress.sql",
        service = {Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class SqlEgress extends BridgePlugin {
    static final String NAME = "rmqtt-bridge-egress-sql";

    /** Has no bridges until it is configured. */
    public SqlEgress() {
        super(NAME, SqlKeys.Sql.class);
    }

    @Override
    protected List<Route> routes(Table bridge) {
        return Route.mapped(bridge, "remote.columns");
    }

    @Override
    protected Link link(Site site) {
        return new SqlLink(site);
    }

    @Override
    protected String describe(Table bridge, Parcel parcel) {
        TargetTable table =
                new TargetTable(Dialect.of(bridge), bridge.tables("entries").get(parcel.route()));
        StringJoiner lines = new StringJoiner("\n");
        for (TargetTable.Row row : table.rows(parcel)) {
            Iterator<Object> values = row.values().iterator();
            Map<String, Object> byColumn = new LinkedHashMap<>();
            table.columns().forEach(column -> byColumn.put(column, values.next()));
            lines.add(Values.json(byColumn));
        }
        return lines.toString();
    }
}
