// Entry point of the npm package.
import { createPhoneKit } from "./kit.js";
import type { PhoneKitApi } from "./types.js";

export type * from "./lists.js";
export type * from "./types.js";
export const PhoneKit: PhoneKitApi = createPhoneKit();
export default PhoneKit;
