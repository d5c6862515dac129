// Entry point of js/PhoneKit.js.
import { createPhoneKit } from "./kit.js";
import type { PhoneKitApi } from "./types.js";

const scope = window as { PhoneKit?: Partial<PhoneKitApi> };
// Loading the script twice must not orphan a call in progress.
if (!scope.PhoneKit?.initial) scope.PhoneKit = createPhoneKit((document.currentScript as HTMLScriptElement | null)?.src);
