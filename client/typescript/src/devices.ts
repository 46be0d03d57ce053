// The secret with which a store's device redeems its enrolment.
import { randomBytes } from "node:crypto";

/** A secret for `redeemEnrolment`, which makes it the device's API key. */
export const newDeviceSecret = (): string => `hfk_${randomBytes(32).toString("hex")}`;
