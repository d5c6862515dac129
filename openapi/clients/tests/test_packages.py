"""Our SDKs work when installed from their built packages, and cover the contact centre."""

import re
import shutil
import sys

from support import PROGRAMS, ROOT, ClientTest, operations

SDKS = ROOT / "openapi/sdk"
BUILD_PRODUCTS = shutil.ignore_patterns("node_modules", "dist", "build", "*.egg-info")


def contact_centre_operations():
    return [one["operationId"] for one in operations() if "Contact centre" in one["tags"]]


class Packages(ClientTest):
    def test_python(self):
        shutil.copytree(SDKS / "python", self.folder / "sdk", ignore=BUILD_PRODUCTS)
        pip = [sys.executable, "-m", "pip", "--disable-pip-version-check"]
        self.execute(*pip, "wheel", "--no-index", "--no-deps", "--no-build-isolation", "./sdk")
        [wheel] = self.folder.glob("yunling-*.whl")
        self.execute(*pip, "install", "--no-index", "--target", "site", wheel, PYTHONPATH="")
        self.assertTrue((self.folder / "site/yunling/py.typed").exists())

        ids = contact_centre_operations()
        methods = [re.sub("(?=[A-Z])", "_", name).lower() for name in ids]
        program = PROGRAMS / "test_installed_sdk.py"
        output = self.execute(sys.executable, program, *methods, PYTHONPATH="site")
        self.assertEqual(output.split(), ["python", "ready"])

    def test_typescript(self):
        shutil.copytree(SDKS / "typescript", self.folder / "sdk", ignore=BUILD_PRODUCTS)
        (self.folder / "sdk/node_modules").symlink_to(SDKS / "typescript/node_modules")
        self.execute("npm", "pack", "./sdk")
        [archive] = self.folder.glob("yunling-*.tgz")
        (self.folder / "package.json").write_text("{}")
        self.execute("npm", "install", "--offline", "--no-audit", "--no-fund", archive)

        output = self.run_typescript("installed-sdk.ts", *contact_centre_operations())
        self.assertEqual(output.split(), ["typescript", "ready"])
