// Verifies the signed messages that the sync service delivers to a subscription.
import { Webhook } from "standardwebhooks";
import { InvalidArgumentError, WebhookVerificationError, messageOf } from "./errors.js";
import type { OrderEventsMessage, WebhookEvent } from "./generated.js";

/** The headers of a `node:http` request, or of a fetch `Request`. */
export type WebhookHeaders = Record<string, string | string[] | undefined> | { get(name: string): string | null };

/** Generates a signing secret for `Client.addSubscription`. */
export function newWebhookSecret(): string {
  return `whsec_${btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(32))))}`;
}

/**
 * Checks a message's signature and that its timestamp is within five minutes of now, and returns its content.
 * `body` must be the bytes that were received: JSON that was parsed and serialized again does not verify.
 */
export function verifyWebhook(secret: string, body: string | Uint8Array, headers: WebhookHeaders): WebhookEvent {
  return verify(secret, body, headers) as WebhookEvent;
}

/** Like `verifyWebhook`, for a subscription with `orderEvents`, which gets no other type of message. */
export function verifyOrderWebhook(secret: string, body: string | Uint8Array, headers: WebhookHeaders): OrderEventsMessage {
  return verify(secret, body, headers) as OrderEventsMessage;
}

function verify(secret: string, body: string | Uint8Array, headers: WebhookHeaders): unknown {
  // Under Jest, bytes come from another realm and fail `instanceof`.
  if (typeof body !== "string" && !ArrayBuffer.isView(body)) {
    throw new InvalidArgumentError("a webhook's body must be the raw string or bytes, not parsed JSON");
  }
  let webhook;
  try {
    webhook = new Webhook(secret);
  } catch (cause) {
    throw new InvalidArgumentError("a webhook secret must be whsec_ followed by base64", { cause });
  }
  const names = ["webhook-id", "webhook-timestamp", "webhook-signature"];
  const signed = Object.fromEntries(names.map((name) => [name, headerOf(headers, name)]));
  try {
    const text = typeof body === "string" ? body : new TextDecoder("utf-8", { ignoreBOM: true }).decode(body);
    return webhook.verify(text, signed);
  } catch (cause) {
    throw new WebhookVerificationError(`the webhook message cannot be verified: ${messageOf(cause)}`, { cause });
  }
}

function headerOf(headers: WebhookHeaders, name: string): string {
  if (typeof headers.get === "function") return headers.get(name) ?? "";
  const entries = Object.entries(headers as Record<string, string | string[] | undefined>);
  return [entries.find(([key]) => key.toLowerCase() === name)?.[1] ?? []].flat().join(" ");
}
