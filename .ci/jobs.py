"""Runs commands in parallel lanes. The output of each goes to target/logs, and only what has failed to the terminal."""
import collections
import contextlib
import os
import re
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

LOGS = Path("target/logs")
MAVEN_SUCCESS = "[INFO] BUILD SUCCESS"
FAILED_TEST = re.compile(r"\[ERROR] \S.* -- Time elapsed: .* <<< (FAILURE|ERROR)!")

# Maven's errors, without what tests log to standard error and without the advice on Maven's options.
MAVEN_ERROR = re.compile(r"\[ERROR] (?!\s*$|\d|\[Help|-> \[Help|To see the full|Re-run Maven|For more information|After correcting|  mvn )")
MAX_ERROR_LINES = 60

LOWEST_PRIORITY = 19


def set_session_priority(leader: int, nice: int) -> None:
    """With autogroup scheduling, Linux divides the CPU among sessions, whatever the priority of their threads: see sched(7)."""
    with contextlib.suppress(OSError):
        Path(f"/proc/{leader}/autogroup").write_text(str(nice))


@dataclass(frozen=True)
class Job:
    name: str
    command: list[str]
    is_maven: bool


class Runner:
    """Kills the running commands at the timeout, and when its with block ends."""

    def __init__(self, timeout_seconds: int) -> None:
        self.started = time.time()
        self.failed: list[str] = []
        self._origin = time.monotonic()
        self._lock = threading.Lock()
        self._running: set[int] = set()
        self._idle_sessions: set[int] = set()
        self._background: threading.Thread | None = None
        self._is_stopped = False
        self._timer = threading.Timer(timeout_seconds, self._time_out)

    def __enter__(self) -> "Runner":
        LOGS.mkdir(parents=True, exist_ok=True)
        self._timer.start()
        return self

    def __exit__(self, *exception: object) -> None:
        self._timer.cancel()
        self._stop()

    def elapsed(self) -> str:
        return "%d:%02d" % divmod(time.monotonic() - self._origin, 60)

    def run(self, lanes: list[list[Job]]) -> None:
        """Returns when all jobs have ended."""
        threads = [threading.Thread(target=self._run_lane, args=[lane], daemon=True) for lane in lanes]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()

    @contextlib.contextmanager
    def in_background(self, lane: list[Job]) -> Iterator[None]:
        """During the with block, the lane gets only the CPU time that other jobs leave idle. The end of the block waits for the lane."""
        thread = self._background = threading.Thread(target=self._run_lane, args=[lane], daemon=True)
        thread.start()
        yield
        # From now on, other programs on the machine must not starve it.
        with self._lock:
            self._background = None
            for session in self._idle_sessions:
                set_session_priority(session, 0)
        thread.join()

    def _report(self, text: str) -> None:
        print(f"[{self.elapsed():>5}] {text}\n", end="", flush=True)

    def _time_out(self) -> None:
        self._report("Timed out")
        self._stop()

    def _stop(self) -> None:
        with self._lock:
            self._is_stopped = True
            for group in self._running:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(group, signal.SIGKILL)

    def _run_lane(self, lane: list[Job]) -> None:
        for job in lane:
            log = LOGS / f"{job.name.replace(' ', '-')}.log"
            try:
                errors = self._run_job(job, log)
            except OSError as error:
                errors = [f"{error}\n"]
            if errors is None:
                self._report(f"{job.name}: passed")
            else:
                self.failed.append(job.name)
                self._report(f"{job.name}: FAILED, see {log}\n{''.join(errors)}")

    def _run_job(self, job: Job, log: Path) -> list[str] | None:
        """The lines that explain a failure, or None after a success."""
        with self._lock:
            if self._is_stopped:
                return ["It was not started\n"]
            options = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "encoding": "utf-8", "errors": "replace"}
            is_idle = threading.current_thread() is self._background
            command = ["chrt", "--idle", "0", *job.command] if is_idle and shutil.which("chrt") else job.command
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, start_new_session=True, **options)
            self._running.add(process.pid)
            if is_idle:
                self._idle_sessions.add(process.pid)
                set_session_priority(process.pid, LOWEST_PRIORITY)
        errors: list[str] = []
        last_lines: collections.deque[str] = collections.deque(maxlen=MAX_ERROR_LINES)
        # With --fail-never, Maven's exit code is 0 after a failure too.
        has_succeeded = not job.is_maven
        with process, open(log, "w", encoding="utf-8", buffering=1) as file:
            for line in process.stdout:
                file.write(line)
                last_lines.append(line)
                has_succeeded |= line.rstrip() == MAVEN_SUCCESS
                if FAILED_TEST.match(line):
                    self._report(f"{job.name}: {line.rstrip()}")
                elif not job.is_maven or MAVEN_ERROR.match(line):
                    errors.append(line)
        with self._lock:
            self._running.remove(process.pid)
            self._idle_sessions.discard(process.pid)
        if has_succeeded and process.returncode == 0:
            return None
        if self._is_stopped or not errors:
            return list(last_lines)
        return errors[:MAX_ERROR_LINES] + (["...\n"] if errors[MAX_ERROR_LINES:] else [])
