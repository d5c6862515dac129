"""Builds areas.bin.gz from the `phonenumbers` package. README.md describes the format."""

import gzip
import importlib
import re
import struct
from pathlib import Path

BLOCKS = range(1_300_000, 2_000_000)
PROVINCE = re.compile(r"^(.{2,3}省|内蒙古|广西|西藏|新疆|宁夏)")
# Places that the landline data omits or names differently.
AREA_CODES: dict[str, str] = {
    "云南省德宏傣族景颇族自治州": "0692",
    "云南省迪庆藏族自治州": "0887",
    "安徽省亳州市": "0558",
    "安徽省巢湖市": "0551",
    "山东省莱芜市": "0531",
    "山西省吕梁市": "0358",
    "广西来宾市": "0772",
    "广西贵港市": "0775",
    "广西贺州市": "0774",
    "河南省开封市": "0371",
    "湖北省神农架林区": "0719",
    "湖北省襄樊市": "0710",
    "湖南省株洲市": "0731",
    "甘肃省嘉峪关市": "0937",
    "甘肃省金昌市": "0935",
}


def area_code(place: str, landlines: list[tuple[str, str]]) -> str:
    """Returns the landline area code of a mobile block's place."""
    if place in AREA_CODES:
        return AREA_CODES[place]
    city = PROVINCE.sub("", place)[:2]
    codes = [code for code, name in landlines if name == place]
    codes += [code for code, name in landlines if name[:2] == place[:2] and city in name]
    if not codes:
        raise SystemExit(f"no area code for {place}: add it to AREA_CODES")
    return codes[0]


def main() -> None:
    """Writes the file beside this script."""
    # Imported by name so that type checks do not need the package.
    data: dict[str, dict[str, str]] = importlib.import_module("phonenumbers.geodata").GEOCODE_DATA
    china = {key[2:]: names["zh"] for key, names in data.items() if key.startswith("86")}
    mobiles = {key: name for key, name in china.items() if re.match("1[3-9]", key)}
    landlines = sorted((f"0{key}", name) for key, name in china.items() if key not in mobiles)
    names = sorted(set(mobiles.values()))
    places = landlines + [(area_code(name, landlines), name) for name in names]
    line_of = {name: line for line, (_, name) in enumerate(places, 1)}
    table = bytearray()
    for block in map(str, BLOCKS):
        found = (mobiles[block[:n]] for n in range(7, 2, -1) if block[:n] in mobiles)
        table += struct.pack("<H", line_of.get(next(found, ""), 0))
    text = "".join(f"{code} {name}\n" for code, name in places)
    packed = gzip.compress(bytes(table) + text.encode(), mtime=0)
    Path(__file__).with_name("areas.bin.gz").write_bytes(packed)


if __name__ == "__main__":
    main()
