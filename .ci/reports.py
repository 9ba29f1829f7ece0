"""Reads the JUnit reports of all modules."""
import shutil
import xml.etree.ElementTree as ElementTree
from collections.abc import Iterator
from pathlib import Path

import modules

SUITES = {"unit": "surefire-reports", "end to end": "failsafe-reports", "in framework": "test-reports"}

# A CI server may keep only the printed output, so that has the stack traces and logs of the first failures.
DETAILED_FAILURES = 5
DETAIL_LINES = 40

# File times come from a coarse clock.
CLOCK_TICK_SECONDS = 0.02


def files(directory: str) -> list[Path]:
    return [file for module in modules.ALL for file in (modules.ROOT / module / "target" / directory).rglob("TEST-*.xml")]


def cases(file: Path) -> Iterator[tuple[ElementTree.Element, ElementTree.Element | None]]:
    """Each test case with its failure. A killed run may leave an incomplete report, and its job has failed anyway."""
    try:
        for case in ElementTree.parse(file).iter("testcase"):
            yield case, next(iter(case.findall("failure") + case.findall("error")), None)
    except ElementTree.ParseError as error:
        print(f"Cannot read {file}: {error}")


def delete_all() -> None:
    for module in modules.ALL:
        for directory in [*SUITES.values(), "test-costs"]:
            shutil.rmtree(modules.ROOT / module / "target" / directory, ignore_errors=True)


def failed_classes() -> list[str]:
    """The top-level classes whose latest report has a failure."""
    has_failed: dict[str, bool] = {}
    for file in sorted((file for directory in SUITES.values() for file in files(directory)), key=lambda file: file.stat().st_mtime):
        results = [(case.get("classname", "").split("$")[0], failure is not None) for case, failure in cases(file)]
        has_failed |= {name: (name, True) in results for name, _ in results}
    return sorted(name for name in has_failed if has_failed[name])


def summarize(since: float, failed_jobs: list[str], needs_all_suites: bool) -> int:
    """Prints the results of the reports that were written since a time, and returns the exit code."""
    passed = skipped = 0
    failures = []
    problems = []
    totals = []
    for suite, directory in SUITES.items():
        results = [result for file in files(directory) if file.stat().st_mtime >= since - CLOCK_TICK_SECONDS for result in cases(file)]
        failed = [(case, failure) for case, failure in results if failure is not None]
        ignored = sum(case.find("skipped") is not None for case, _ in results)
        succeeded = len(results) - len(failed) - ignored
        totals.append(f"{suite}: {succeeded} passed, {len(failed)} failed, {ignored} skipped")
        passed, skipped, failures = passed + succeeded, skipped + ignored, failures + failed
        if needs_all_suites and not results:
            problems.append(f"No test ran in the suite: {suite}")
    if not passed and not failures and not problems and not failed_jobs:
        problems.append("No test ran")
    if skipped:
        problems.append(f"{skipped} tests were skipped; here none may be")

    for case, failure in failures[:DETAILED_FAILURES]:
        output = case.findtext("system-out", "").splitlines()[-DETAIL_LINES:]
        trace = [line for line in (failure.text or "").splitlines() if not line.startswith("\tat java.base/")]
        print(f"--- {case.get('classname')}.{case.get('name')}", *trace[:DETAIL_LINES], *output, sep="\n")
    for case, failure in failures:
        cause = " ".join((failure.get("message") or failure.get("type", "")).split())
        print(f"FAILED {case.get('classname')}.{case.get('name')}: {cause[:600]}")
    print(*(f"FAILED {job}" for job in failed_jobs), *problems, *totals, sep="\n")
    count = len(problems) + (len(failures) or len(failed_jobs))
    print(f"{passed} passed, {count} failed")
    return 1 if count else 0
