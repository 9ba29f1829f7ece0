package org.rmqtt.itest.arch;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the waits for a network or a thread that the activation or modification of a component can reach. It follows the calls within
 * this project, but not through interfaces. It follows lambdas only in the components' own classes, in the methods that run them
 * immediately.
 */
final class ActivationWaits {
    private static final String ANNOTATIONS = "org.osgi.service.component.annotations.";

    /** Each pattern matches {@code Class.member(Parameters)}, with the class that is accessed or one of its supertypes. */
    private static final Pattern WAIT = Pattern.compile(String.join(
            "|",
            "(Future|CompletableFuture)\\.(get|join|await|sync)(Uninterruptibly)?\\(.*",
            "(Thread|TimeUnit)\\.(sleep|join|timedJoin|timedWait)\\(.*",
            "(CountDownLatch|Condition|ExecutorService|Environment)\\.await.*",
            "LockSupport\\.park.*",
            "Semaphore\\.acquire.*",
            "BlockingQueue\\.take.*",
            "InetAddress\\.(getByName|getAllByName|getLocalHost).*",
            "InetSocketAddress\\.<init>\\(String.*",
            "(Socket|SocketChannel|Driver|URLConnection)\\.connect.*",
            "(DataSource|DriverManager)\\.getConnection.*",
            "(HikariDataSource|LDAPConnection)\\.close.*",
            "HttpClient\\.send\\(.*"));

    private static final Pattern CONFIGURES = Pattern.compile("(SecurityServices|TopicPlugin)\\.configure\\(.*");
    private static final Pattern ITERATES = Pattern.compile("\\w+\\.(forEach|ifPresent)\\(.*");
    private static final Pattern RUNS_LATER = Pattern.compile(
            "(Executor\\.execute|ExecutorService\\.submit|ScheduledExecutorService\\.schedule|Thread\\.<init>|\\w+\\.\\w+Async).*");

    private ActivationWaits() {}

    /** One line for each wait, with the calls that lead to it. */
    static Set<String> in(JavaClasses classes, Set<String> tolerated) {
        Map<JavaCodeUnit, String> paths = new HashMap<>();
        classes.stream()
                .flatMap(type -> type.getCodeUnits().stream())
                .filter(unit -> unit.isAnnotatedWith(ANNOTATIONS + "Activate")
                        || unit.isAnnotatedWith(ANNOTATIONS + "Modified"))
                .forEach(unit -> paths.put(unit, name(unit)));
        if (paths.isEmpty()) {
            throw new IllegalArgumentException("the classes have no component");
        }
        Set<JavaClass> components =
                paths.keySet().stream().map(JavaCodeUnit::getOwner).collect(Collectors.toSet());
        Set<String> waits = new TreeSet<>();
        Deque<JavaCodeUnit> pending = new ArrayDeque<>(paths.keySet());
        for (JavaCodeUnit unit = pending.poll(); unit != null; unit = pending.poll()) {
            String path = paths.get(unit);
            if (tolerated.contains(name(unit))) {
                continue;
            }
            for (JavaAccess<?> call : calls(unit, components.contains(unit.getOwner()))) {
                if (matches(call, WAIT)) {
                    waits.add(path + " > " + call.getTargetOwner().getSimpleName() + "." + call.getName());
                } else if (classes.contain(call.getTargetOwner().getName())) {
                    ((CodeUnitAccessTarget) call.getTarget())
                            .resolveMember()
                            .filter(callee -> paths.putIfAbsent(callee, path + " > " + name(callee)) == null)
                            .ifPresent(pending::add);
                }
            }
        }
        return waits;
    }

    private static String name(JavaCodeUnit unit) {
        return unit.getOwner().getSimpleName() + "." + unit.getName();
    }

    private static List<JavaAccess<?>> calls(JavaCodeUnit unit, boolean isOfComponent) {
        Set<? extends JavaAccess<?>> calls = unit.getCallsFromSelf();
        boolean runsLambdas = isOfComponent
                && (calls.stream().anyMatch(call -> matches(call, CONFIGURES))
                        || (calls.stream().anyMatch(call -> !call.isDeclaredInLambda() && matches(call, ITERATES))
                                && calls.stream().noneMatch(call -> matches(call, RUNS_LATER))));
        return calls.stream()
                .filter(call -> runsLambdas || !call.isDeclaredInLambda())
                .<JavaAccess<?>>map(call -> call)
                .toList();
    }

    private static boolean matches(JavaAccess<?> call, Pattern members) {
        JavaClass owner = call.getTargetOwner();
        String parameters = ((CodeUnitAccessTarget) call.getTarget())
                .getRawParameterTypes().stream()
                        .map(JavaClass::getSimpleName)
                        .collect(Collectors.joining(",", "(", ")"));
        return Stream.of(List.of(owner), owner.getAllRawSuperclasses(), owner.getAllRawInterfaces())
                .flatMap(Collection::stream)
                .map(type -> type.getSimpleName() + "." + call.getName() + parameters)
                .anyMatch(members.asMatchPredicate());
    }
}
