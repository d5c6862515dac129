"""Samples a process's resources, and judges whether they level off."""

import os
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

#: How far each floor may rise after the warm-up.
ALLOWANCES = {"memory_mib": 4.0, "descriptors": 12.0, "threads": 6.0}
WINDOWS = 4
MIN_SAMPLES = 30


@dataclass(frozen=True)
class Trend:
    #: One for each window after the warm-up.
    floors: list[float]

    @property
    def rise(self) -> float:
        """From the lowest floor, so that memory released early does not hide a later leak."""
        return self.floors[-1] - min(self.floors)

    def __str__(self) -> str:
        return " ".join(f"{floor:.1f}" for floor in self.floors) + f" (rise {self.rise:.1f})"


def trend(series: Sequence[float]) -> Trend:
    """Skips the first third as warm-up, and takes the lower quartile of each later window.

    Calls in progress and a busy machine raise the peaks. A leak also raises the floor.
    """
    if len(series) < MIN_SAMPLES:
        raise ValueError(f"{len(series)} samples are too few for a trend")
    size = len(series) * 2 // 3 // WINDOWS
    starts = range(len(series) - WINDOWS * size, len(series), size)
    return Trend([sorted(series[start : start + size])[size // 4] for start in starts])


def sample(pid: int) -> dict[str, float]:
    lines = Path(f"/proc/{pid}/status").read_text().splitlines()
    status = {name: value.split() for name, _, value in (line.partition(":") for line in lines)}
    # The kernel evicts and reloads the binary's own pages, which would blur the trend.
    memory_kib = int(status["RssAnon"][0]) + int(status["VmSwap"][0])
    return {
        "memory_mib": memory_kib / 1024,
        "descriptors": len(os.listdir(f"/proc/{pid}/fd")),
        "threads": int(status["Threads"][0]),
    }


def open_files(pid: int) -> list[str]:
    """What each descriptor refers to: a path, or a name such as `socket:[1234]`."""
    targets = []
    for link in Path(f"/proc/{pid}/fd").iterdir():
        with suppress(FileNotFoundError):
            targets.append(os.readlink(link))
    return targets


def cpu_s(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
