/** Runs the Spring context of an XML file. It uses reflection because the linters compile it without Spring. */
@SuppressWarnings("DefaultPackage")
final class SpringMain {
    private SpringMain() {}

    public static void main(String[] arguments) throws Exception {
        Class.forName("org.springframework.context.support.FileSystemXmlApplicationContext")
                .getConstructor(String.class)
                .newInstance("file:" + arguments[0]);
        Thread.currentThread().join();
    }
}
