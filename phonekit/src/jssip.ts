// The published path js/jssip-3.3.6.min.js serves the current JsSIP. PhoneKit.js has its own copy.
import * as JsSIP from "jssip";

Object.assign(window, { JsSIP });
