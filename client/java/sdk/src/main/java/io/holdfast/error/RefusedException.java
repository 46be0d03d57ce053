package io.holdfast.error;

import io.holdfast.model.Problem;
import io.holdfast.model.ShortLine;
import java.util.List;

/** The cluster refused the request and applied nothing. A retry would be refused too. */
public class RefusedException extends HoldfastException {
  private static final long serialVersionUID = 1;

  public RefusedException(Problem problem) {
    super(problem.code() + ": " + problem.detail(), problem, (int) problem.status(), null);
  }

  /** The lines that asked for too much, with what is available. Empty for most codes. */
  public List<ShortLine> lines() {
    return problem().lines();
  }

  /** Returns the most specific exception for a problem document. */
  public static RefusedException of(Problem problem) {
    return switch (problem.code()) {
      case "insufficient_stock" -> new InsufficientStockException(problem);
      case "hold_expired" -> new HoldExpiredException(problem);
      case "version_conflict" -> new VersionConflictException(problem);
      case "stock_blocked" -> new StockBlockedException(problem);
      case "record_changed" -> new RecordChangedException(problem);
      case "batch_aborted" -> new BatchAbortedException(problem);
      case "cursor_compacted" -> new CursorCompactedException(problem);
      case "cursor_ahead" -> new CursorAheadException(problem);
      case "cursor_other_epoch" -> new CursorOtherEpochException(problem);
      default -> switch ((int) problem.status()) {
        case 401 -> new UnauthenticatedException(problem);
        case 403 -> new ForbiddenException(problem);
        case 404 -> new NotFoundException(problem);
        case 409 -> new ConflictException(problem);
        default -> new RefusedException(problem);
      };
    };
  }
}
