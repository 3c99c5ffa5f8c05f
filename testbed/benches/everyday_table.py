"""The results of everyday.py."""

from dataclasses import dataclass

# Work on one thing should not depend on the others, and work on all of them should grow with their number.
CONSTANT = 1.5
LINEAR = 12.0


@dataclass
class Row:
    """The seconds that one operation takes. They are None if it failed, or if it has only one size or no baseline."""

    name: str
    small: float | None
    large: float | None
    growth_goal: float = LINEAR
    baseline: float | None = None
    ratio_goal: float | None = None

    @property
    def growth(self) -> float | None:
        return self.large / self.small if self.large and self.small else None

    @property
    def ratio(self) -> float | None:
        return self.large / self.baseline if self.large and self.baseline else None

    def distance(self) -> float:
        """How many times its goals it takes. Without a goal, it is compared with its baseline."""
        return max((self.growth or 0) / self.growth_goal, (self.ratio or 0) / (self.ratio_goal or 1))


def print_table(rows: list[Row]) -> None:
    def cell(value: float | None, digits: int) -> str:
        return f"{value:9.{digits}f}" if value else f"{'-':>9}"

    headings = ("small, s", "large, s", "growth", "goal", "baseline", "ratio", "goal")
    print(f"{'':44}" + "".join(f"{heading:>9}" for heading in headings))
    for row in sorted(rows, key=Row.distance, reverse=True):
        growth = cell(row.growth, 1) + cell(row.growth and row.growth_goal, 1)
        ratio = cell(row.baseline, 3) + cell(row.ratio, 2) + cell(row.ratio_goal, 1)
        print(f"{row.name:44}{cell(row.small, 3)}{cell(row.large, 3)}{growth}{ratio}")
