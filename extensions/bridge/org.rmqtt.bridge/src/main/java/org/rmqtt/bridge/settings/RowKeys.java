package org.rmqtt.bridge.settings;

import static org.rmqtt.bridge.settings.CommonKeys.BRIDGE;

import java.util.List;
import java.util.function.Predicate;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.config.Takes;
import org.rmqtt.bridge.Mapping;
import org.rmqtt.expression.Expression;
import org.rmqtt.expression.TimeParser;

/** The keys of the bridges that can make several rows of one message. */
@MoreKeys(
        manual = "expressions.md#Arrays and time zones",
        checks = RowKeys.ItemCheck.class,
        prefix = BRIDGE,
        keys = {
            @MoreKeys.Key(name = "entries.#." + Mapping.FOR_EACH, takes = @Takes(check = RowKeys.Items.class)),
            @MoreKeys.Key(name = "entries.#." + Mapping.TIME_ZONE, takes = @Takes(check = RowKeys.Zone.class))
        })
public interface RowKeys {
    /** An expression that is evaluated for each row. */
    final class RowValue implements Predicate<String> {
        @Override
        public boolean test(String text) {
            new Expression(text, true);
            return true;
        }
    }

    /** The expression that yields the items. */
    final class Items implements Predicate<String> {
        @Override
        public boolean test(String text) {
            Expression.collection(text);
            return true;
        }
    }

    /** A time zone. */
    final class Zone implements Predicate<String> {
        @Override
        public boolean test(String text) {
            return TimeParser.zone(text) != null;
        }
    }

    /** Only an entry with items may read them, and it needs an expression to do so. */
    final class ItemCheck implements SettingsCheck {
        @Override
        public List<Finding> check(Table settings) {
            for (Table bridge : CommonKeys.enabled(settings)) {
                for (Table entry : bridge.tables("entries")) {
                    List<String> keys = expressionKeys(entry);
                    if (!entry.has(Mapping.FOR_EACH)) {
                        keys.forEach(key -> entry.read(key, Expression::new));
                    } else if (keys.isEmpty()) {
                        throw entry.invalid(Mapping.FOR_EACH, "the entry has no remote.* expression for the items");
                    }
                }
            }
            return List.of();
        }

        private static List<String> expressionKeys(Table entry) {
            return entry.below("remote").keySet().stream()
                    .filter(name -> name.matches("(?s)payload|time|(columns|tags|fields)\\..*"))
                    .map("remote."::concat)
                    .toList();
        }
    }
}
