"""The Maven modules of the checkout, by their directories, and what depends on what."""
import re
import shutil
import subprocess
import xml.etree.ElementTree as ElementTree
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

# A change to one of these affects every module.
SHARED_BY_ALL = ("pom.xml", "bnd.bnd", "mvnw", ".mvn/", "cnf/pom.xml", "cnf/ext/", "cnf/formats/")

# Directories outside a module that the module packages or tests.
READ_BY = {"config/": "run", "cnf/licenses/": "run"}


def git(*arguments: str) -> list[str]:
    command = ["git", "-c", "core.quotePath=false", *arguments]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout.splitlines()


def texts(module: str, path: str) -> list[str]:
    """The texts of the elements at a path in the module's POM."""
    pom = ElementTree.parse(ROOT / module / "pom.xml")
    return [element.text or "" for element in pom.findall("/".join(f"{{*}}{name}" for name in path.split("/")))]


ALL = texts(".", "modules/module")


def containing(files: list[str]) -> set[str]:
    return {module for module in ALL if any(file.startswith(f"{module}/") for file in files)}


def affected_by(files: list[str]) -> set[str]:
    """The modules with these files, and all that depend on them."""
    if any(file.startswith(SHARED_BY_ALL) for file in files):
        return set(ALL)
    by_artifact = {texts(module, "artifactId")[0]: module for module in ALL}
    inherited = texts(".", "dependencies/dependency/artifactId")
    uses = {module: {by_artifact.get(name) for name in inherited + texts(module, "dependencies/dependency/artifactId")} for module in ALL}
    affected = containing(files) | {module for path, module in READ_BY.items() if any(file.startswith(path) for file in files)}
    while more := {module for module in ALL if module not in affected and uses[module] & affected}:
        affected |= more
    return affected


def with_tagged_tests() -> set[str]:
    """The modules that have tests which ./mvnw verify leaves out."""
    tag = re.compile(rb'Tag\("(long|soak)"\)')
    return {module for module in ALL if any(tag.search(file.read_bytes()) for file in (ROOT / module / "src/test").rglob("*.java"))}


def link_into(repository: Path) -> None:
    """Lays out the built modules as a Maven repository. A POM that the build has written replaces the module's own."""
    shutil.rmtree(repository, ignore_errors=True)
    [version] = texts(".", "parent/version")
    for module in [".", *ALL]:
        [artifact] = texts(module, "artifactId")
        directory = repository / "org/rmqtt" / artifact / version
        directory.mkdir(parents=True)
        built = {file.name: file for file in (ROOT / module / "target").glob(f"{artifact}-{version}*")}
        for name, file in ({f"{artifact}-{version}.pom": ROOT / module / "pom.xml"} | built).items():
            (directory / name).hardlink_to(file)


def with_test_class(name: str) -> dict[str, str]:
    """The qualified name of the test class in each module that has one of this simple or qualified name."""
    found = {}
    for module in ALL:
        # The in-framework tests are the main sources of their bundle.
        for sources in (ROOT / module / "src").glob("*/java"):
            for file in sources.rglob(f"{name.replace('.', '/')}.java"):
                if file.stem.endswith(("Test", "IT")):
                    found[module] = ".".join(file.relative_to(sources).with_suffix("").parts)
    return found
