package org.rmqtt.runtime.weaving;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rewrites a class file so that its calls of {@code ServiceLoader.load} search its own class loader instead of the system class loader,
 * which is the default context class loader and sees no bundle. The constants of these calls are pointed at two added methods, so no
 * existing code changes (JVMS, chapter 4):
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
    private static final String WITHOUT_LOADER = "(Ljava/lang/Class;)Ljava/util/ServiceLoader;";
    private static final String WITH_LOADER = "(Ljava/lang/Class;Ljava/lang/ClassLoader;)Ljava/util/ServiceLoader;";
    private static final String GETS_LOADER = "()Ljava/lang/ClassLoader;";

    private static final int MAJOR_OFFSET = 6;
    private static final int POOL_OFFSET = 10;
    private static final int JAVA_5 = 49;
    private static final int JAVA_8 = 52;
    private static final int PRIVATE_STATIC_SYNTHETIC = 0x100A;

    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int NAME_AND_TYPE = 12;

    private static final int LDC_W = 0x13;
    private static final int ALOAD_0 = 0x2A;
    private static final int ALOAD_1 = 0x2B;
    private static final int ASTORE_1 = 0x4C;
    private static final int IF_ACMPNE = 0xA6;
    private static final int ARETURN = 0xB0;
    private static final int INVOKEVIRTUAL = 0xB6;
    private static final int INVOKESTATIC = 0xB8;

    /** The branch in the second method, and its target. */
    private static final int BRANCH_OFFSET = 4;

    private static final int TARGET_OFFSET = 14;

    private final ByteBuffer file;

    /** The offset of each constant's tag; 0 for an unusable index. */
    private final int[] constants;

    private final int poolEnd;
    private final ByteArrayOutputStream addedConstants = new ByteArrayOutputStream();
    private final DataOutputStream pool = new DataOutputStream(addedConstants);
    private int constantCount;

    private ServiceLoaderCalls(byte[] classFile) throws IOException {
        file = ByteBuffer.wrap(classFile);
        constantCount = file.getChar(POOL_OFFSET - 2);
        constants = new int[constantCount];
        int offset = POOL_OFFSET;
        int index = 1;
        while (index < constantCount) {
            constants[index] = offset;
            int tag = file.get(offset);
            index += tag == LONG || tag == DOUBLE ? 2 : 1;
            offset += switch (tag) {
                case UTF8 -> 3 + file.getChar(offset + 1);
                case CLASS, 8, 16, 19, 20 -> 3;
                case 15 -> 4;
                case 3, 4, 9, METHOD, INTERFACE_METHOD, NAME_AND_TYPE, 17, 18 -> 5;
                case LONG, DOUBLE -> 9;
                default -> throw new IOException("unknown constant pool tag " + tag);
            };
        }
        poolEnd = offset;
    }

    /** The new class file; empty if the class makes no such call, or is too old for the added methods. */
    static Optional<byte[]> redirect(byte[] classFile) throws IOException {
        return new ServiceLoaderCalls(classFile).rewrite();
    }

    private Optional<byte[]> rewrite() throws IOException {
        List<Integer> calls = findCalls();
        boolean isInterface = Modifier.isInterface(file.getChar(poolEnd));
        if (calls.isEmpty() || file.getChar(MAJOR_OFFSET) < (isInterface ? JAVA_8 : JAVA_5)) {
            return Optional.empty();
        }
        int self = file.getChar(poolEnd + 2);
        int ownTag = isInterface ? INTERFACE_METHOD : METHOD;
        ByteBuffer patched = ByteBuffer.wrap(file.array().clone());
        for (int call : calls) {
            int nameAndType = nameAndType(ADDED_NAME, descriptor(call));
            patched.put(call, (byte) ownTag).putChar(call + 1, (char) self).putChar(call + 3, (char) nameAndType);
        }
        byte[] withoutLoader = method(WITHOUT_LOADER, codeWithoutLoader(self, ownTag), false);
        byte[] withLoader = method(WITH_LOADER, codeWithLoader(self), true);
        if (constantCount > Character.MAX_VALUE) {
            return Optional.empty();
        }
        int fields = poolEnd + 8 + 2 * file.getChar(poolEnd + 6);
        int methods = skipMembers(fields);
        patched.putChar(POOL_OFFSET - 2, (char) constantCount).putChar(methods, (char) (file.getChar(methods) + 2));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(patched.array(), 0, poolEnd);
        addedConstants.writeTo(out);
        out.write(patched.array(), poolEnd, methods + 2 - poolEnd);
        out.write(withoutLoader);
        out.write(withLoader);
        out.write(patched.array(), methods + 2, patched.capacity() - methods - 2);
        return Optional.of(out.toByteArray());
    }

    /** The offsets of the constants that name one of the two methods. */
    private List<Integer> findCalls() {
        List<Integer> calls = new ArrayList<>();
        for (int offset : constants) {
            if (offset != 0
                    && file.get(offset) == METHOD
                    && string(follow(follow(offset + 1) + 1)).equals(SERVICE_LOADER)
                    && string(follow(follow(offset + 3) + 1)).equals("load")
                    && List.of(WITHOUT_LOADER, WITH_LOADER).contains(descriptor(offset))) {
                calls.add(offset);
            }
        }
        return calls;
    }

    /** The offset of the constant whose index is at an offset. */
    private int follow(int offset) {
        return constants[file.getChar(offset)];
    }

    private String string(int constant) {
        return new String(file.array(), constant + 3, file.getChar(constant + 1), ISO_8859_1);
    }

    private String descriptor(int method) {
        return string(follow(follow(method + 3) + 3));
    }

    /** The offset after a table of fields or methods. */
    private int skipMembers(int table) {
        int offset = table + 2;
        for (int member = file.getChar(table); member > 0; member--) {
            int attributes = file.getChar(offset + 6);
            offset += 8;
            for (int attribute = 0; attribute < attributes; attribute++) {
                offset += 6 + file.getInt(offset + 2);
            }
        }
        return offset;
    }

    private ByteBuffer codeWithoutLoader(int self, int ownTag) throws IOException {
        ByteBuffer code = ByteBuffer.allocate(32).put((byte) ALOAD_0);
        emit(code, INVOKESTATIC, methodOf("java/lang/Thread", "currentThread", "()Ljava/lang/Thread;"));
        emit(code, INVOKEVIRTUAL, methodOf("java/lang/Thread", "getContextClassLoader", GETS_LOADER));
        emit(code, INVOKESTATIC, constant(ownTag, self, nameAndType(ADDED_NAME, WITH_LOADER)));
        return code.put((byte) ARETURN);
    }

    private ByteBuffer codeWithLoader(int self) throws IOException {
        ByteBuffer code = ByteBuffer.allocate(32).put((byte) ALOAD_1);
        emit(code, INVOKESTATIC, methodOf("java/lang/ClassLoader", "getSystemClassLoader", GETS_LOADER));
        emit(code, IF_ACMPNE, TARGET_OFFSET - BRANCH_OFFSET);
        emit(code, LDC_W, self);
        emit(code, INVOKEVIRTUAL, methodOf("java/lang/Class", "getClassLoader", GETS_LOADER));
        code.put((byte) ASTORE_1).put((byte) ALOAD_0).put((byte) ALOAD_1);
        emit(code, INVOKESTATIC, methodOf(SERVICE_LOADER, "load", WITH_LOADER));
        return code.put((byte) ARETURN);
    }

    private static void emit(ByteBuffer code, int opcode, int operand) {
        code.put((byte) opcode).putChar((char) operand);
    }

    /** A method_info with a Code attribute; that of a method which branches has a StackMapTable with one same_frame. */
    private byte[] method(String descriptor, ByteBuffer code, boolean branches) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        int stackMapBytes = branches ? 9 : 0;
        out.writeShort(PRIVATE_STATIC_SYNTHETIC);
        out.writeShort(utf8(ADDED_NAME));
        out.writeShort(utf8(descriptor));
        out.writeShort(1); // attributes
        out.writeShort(utf8("Code"));
        out.writeInt(12 + code.position() + stackMapBytes);
        out.writeShort(2); // max_stack
        out.writeShort(2); // max_locals
        out.writeInt(code.position());
        out.write(code.array(), code.arrayOffset(), code.position());
        out.writeShort(0); // exception handlers
        out.writeShort(branches ? 1 : 0);
        if (branches) {
            out.writeShort(utf8("StackMapTable"));
            out.writeInt(3);
            out.writeShort(1);
            out.writeByte(TARGET_OFFSET);
        }
        return bytes.toByteArray();
    }

    private int methodOf(String owner, String name, String descriptor) throws IOException {
        return constant(METHOD, constant(CLASS, utf8(owner)), nameAndType(name, descriptor));
    }

    private int nameAndType(String name, String descriptor) throws IOException {
        return constant(NAME_AND_TYPE, utf8(name), utf8(descriptor));
    }

    private int utf8(String value) throws IOException {
        pool.writeByte(UTF8);
        pool.writeUTF(value);
        return constantCount++;
    }

    private int constant(int tag, int... indexes) throws IOException {
        pool.writeByte(tag);
        for (int index : indexes) {
            pool.writeShort(index);
        }
        return constantCount++;
    }
}
