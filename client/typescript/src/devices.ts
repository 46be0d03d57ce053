// The secret with which a store's device redeems its enrolment.

/** A secret for `redeemEnrolment`, which makes it the device's API key. */
export const newDeviceSecret = (): string => {
  const bytes = crypto.getRandomValues(new Uint8Array(32));
  return `hfk_${Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
};
