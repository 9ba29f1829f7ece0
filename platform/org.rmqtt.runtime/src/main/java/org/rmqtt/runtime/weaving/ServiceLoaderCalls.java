package org.rmqtt.runtime.weaving;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Label;
import java.lang.classfile.attribute.StackMapFrameInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.ObjectVerificationTypeInfo;
import java.lang.classfile.attribute.StackMapFrameInfo.VerificationTypeInfo;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.constantpool.LoadableConstantEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.ConstantInstruction.LoadConstantInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc.Kind;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * Rewrites a class file so that its calls of {@code ServiceLoader.load} search its own class loader instead of the system class loader,
 * which is the default context class loader and sees no bundle. Calls and method references are redirected to two added methods:
 *
 * <pre>
 * private static ServiceLoader rmqtt$load(Class service) {
 *     return rmqtt$load(service, Thread.currentThread().getContextClassLoader());
 * }
 * private static ServiceLoader rmqtt$load(Class service, ClassLoader loader) {
 *     if (loader == ClassLoader.getSystemClassLoader()) loader = ThisClass.class.getClassLoader();
 *     return ServiceLoader.load(service, loader);
 * }
 * </pre>
 */
final class ServiceLoaderCalls {
    private static final String SERVICE_LOADER = "java/util/ServiceLoader";
    private static final String ADDED_NAME = "rmqtt$load";
    private static final int ADDED_ACCESS = ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;
    private static final ClassDesc CD_SERVICE_LOADER = ClassDesc.ofInternalName(SERVICE_LOADER);
    private static final ClassDesc CD_CLASS_LOADER = ClassDesc.of("java.lang.ClassLoader");
    private static final ClassDesc CD_THREAD = ClassDesc.of("java.lang.Thread");
    private static final MethodTypeDesc WITHOUT_LOADER = MethodTypeDesc.of(CD_SERVICE_LOADER, CD_Class);
    private static final MethodTypeDesc WITH_LOADER = MethodTypeDesc.of(CD_SERVICE_LOADER, CD_Class, CD_CLASS_LOADER);
    private static final MethodTypeDesc GETS_LOADER = MethodTypeDesc.of(CD_CLASS_LOADER);

    private final ClassModel original;
    private final ClassDesc self;
    private final boolean isInterface;

    private ServiceLoaderCalls(ClassModel original) {
        this.original = original;
        self = original.thisClass().asSymbol();
        isInterface = original.flags().has(AccessFlag.INTERFACE);
    }

    /** The new class file; empty if the class makes no such call, or is too old for the added methods. */
    static Optional<byte[]> redirect(byte[] classFile) {
        if (!new String(classFile, ISO_8859_1).contains(SERVICE_LOADER)) {
            return Optional.empty();
        }
        // Generating stack maps needs the superclasses of the bundle's types, so the original frames are copied.
        ClassFile files = ClassFile.of(ClassFile.StackMapsOption.DROP_STACK_MAPS);
        return new ServiceLoaderCalls(files.parse(classFile)).rewrite(files);
    }

    private Optional<byte[]> rewrite(ClassFile files) {
        if (original.majorVersion() < (isInterface ? ClassFile.JAVA_8_VERSION : ClassFile.JAVA_5_VERSION)
                || StreamSupport.stream(original.constantPool().spliterator(), false)
                        .noneMatch(ServiceLoaderCalls::isLoad)) {
            return Optional.empty();
        }
        ClassTransform calls = ClassTransform.transformingMethods((method, element) -> {
            if (element instanceof CodeModel code) {
                method.withCode(builder -> copy(code, builder));
            } else {
                method.with(element);
            }
        });
        return Optional.of(files.transformClass(original, calls.andThen(ClassTransform.endHandler(this::addMethods))));
    }

    /** Whether a constant is a method {@code ServiceLoader.load} that is redirected, or a handle of one. */
    private static boolean isLoad(PoolEntry constant) {
        return switch (constant) {
            case MethodHandleEntry handle -> isLoad(handle.reference());
            case MemberRefEntry member ->
                member.owner().name().equalsString(SERVICE_LOADER)
                        && member.name().equalsString("load")
                        && (member.type().isMethodType(WITHOUT_LOADER)
                                || member.type().isMethodType(WITH_LOADER));
            default -> false;
        };
    }

    private void copy(CodeModel code, CodeBuilder builder) {
        for (CodeElement element : code) {
            switch (element) {
                case InvokeInstruction call
                when isLoad(call.method()) -> builder.invokestatic(self, ADDED_NAME, call.typeSymbol(), isInterface);
                case InvokeDynamicInstruction call
                when arguments(call).stream().anyMatch(ServiceLoaderCalls::isLoad) ->
                    builder.invokedynamic(DynamicCallSiteDesc.of(
                            call.bootstrapMethod(),
                            call.name().stringValue(),
                            call.typeSymbol(),
                            arguments(call).stream().map(this::redirected).toArray(ConstantDesc[]::new)));
                case LoadConstantInstruction load
                when isLoad(load.constantEntry()) -> builder.ldc(redirected(load.constantEntry()));
                default -> builder.with(element);
            }
        }
        code.findAttribute(Attributes.stackMapTable())
                .ifPresent(frames -> builder.with(StackMapTableAttribute.of(frames.entries())));
    }

    private static List<LoadableConstantEntry> arguments(InvokeDynamicInstruction call) {
        return call.invokedynamic().bootstrap().arguments();
    }

    private ConstantDesc redirected(LoadableConstantEntry constant) {
        return constant instanceof MethodHandleEntry handle && isLoad(handle)
                ? MethodHandleDesc.of(
                        isInterface ? Kind.INTERFACE_STATIC : Kind.STATIC,
                        self,
                        ADDED_NAME,
                        handle.reference().type().stringValue())
                : constant.constantValue();
    }

    private void addMethods(ClassBuilder builder) {
        builder.withMethodBody(ADDED_NAME, WITHOUT_LOADER, ADDED_ACCESS, this::loadWithoutLoader);
        builder.withMethodBody(ADDED_NAME, WITH_LOADER, ADDED_ACCESS, this::loadWithLoader);
    }

    private void loadWithoutLoader(CodeBuilder code) {
        code.aload(0)
                .invokestatic(CD_THREAD, "currentThread", MethodTypeDesc.of(CD_THREAD))
                .invokevirtual(CD_THREAD, "getContextClassLoader", GETS_LOADER)
                .invokestatic(self, ADDED_NAME, WITH_LOADER, isInterface)
                .areturn();
    }

    private void loadWithLoader(CodeBuilder code) {
        Label load = code.newLabel();
        code.aload(1)
                .invokestatic(CD_CLASS_LOADER, "getSystemClassLoader", GETS_LOADER)
                .if_acmpne(load)
                .ldc(self)
                .invokevirtual(CD_Class, "getClassLoader", GETS_LOADER)
                .astore(1)
                .labelBinding(load)
                .aload(0)
                .aload(1)
                .invokestatic(CD_SERVICE_LOADER, "load", WITH_LOADER)
                .areturn();
        if (original.majorVersion() >= ClassFile.JAVA_6_VERSION) {
            List<VerificationTypeInfo> parameters =
                    List.of(ObjectVerificationTypeInfo.of(CD_Class), ObjectVerificationTypeInfo.of(CD_CLASS_LOADER));
            code.with(StackMapTableAttribute.of(List.of(StackMapFrameInfo.of(load, parameters, List.of()))));
        }
    }
}
