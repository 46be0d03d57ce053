// Generated from the OpenAPI documents by `scripts/sdk-java generate`. Do not edit.
package io.holdfast.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.json.JsonValue;

/** One of {@link ReserveCommand}, {@link ReplaceHoldLinesCommand}, {@link ConfirmCommand}, {@link ReleaseCommand}, {@link
 * ExtendCommand}, {@link BlockCommand}, {@link ReleaseBlockCommand}, {@link WriteOffCommand}, {@link CreateSkuCommand},
 * {@link AdjustCommand}, {@link CountCommand}, {@link SaleCommand}, {@link ReceiveCommand}, {@link PolicyCommand}, {@link
 * RetireCommand}, {@link ReactivateCommand}, {@link RemoveCommand}, {@link SetGroupCommand}, {@link DeleteGroupCommand},
 * {@link PlaceOrderCommand}, {@link ReplaceOrderLinesCommand}, {@link PayOrderCommand}, {@link CancelOrderCommand}, {@link
 * RefundOrderCommand}, {@link ExtendOrderCommand}, {@link FulfilOrderCommand}, {@link ReturnOrderCommand}, {@link
 * CommitOrderCommand}, {@link RerouteOrderCommand}, {@link PickOrderCommand}, {@link TransferCommand}, {@link
 * ReceiveTransferCommand}, {@link ChangeTransferCommand}, {@link CloseTransferCommand}, {@link CancelTransferCommand},
 * {@link ReverseCommand}, {@link SubscribeCommand}, {@link UnsubscribeCommand}, {@link DeadLetterCommand}, {@link
 * RequeueDeadLetterCommand}, {@link RemoveDeadLetterCommand}, {@link PutCatalogItemCommand}, {@link
 * DeleteCatalogItemCommand}, {@link HeartbeatCommand}, {@link StopMonitoringCommand}. */
public interface BatchCommand extends JsonValue {
  String idempotencyKey();

  JsonNode op();
}
