using Akka.Event;

namespace Dcron.Actors.Executor;

// Orders for another process of this node are logged and ignored.
internal sealed partial class ExecutorActor
{
    /// <summary>The maximum number of orders listed in a log line.</summary>
    private const int MaxLoggedOrders = 3;

    private void LogMisaddressed(OrderBatch batch)
    {
        var named = string.Join(", ", batch.Orders.Take(MaxLoggedOrders).Select(DescribeOrder));
        var more = batch.Orders.Length > MaxLoggedOrders ? $" and {batch.Orders.Length - MaxLoggedOrders} more" : "";
        log.Info(
            "Ignoring orders addressed to another process of this node (incarnation {0}; this is {1}): {2}{3}.",
            batch.To,
            self,
            named,
            more
        );
    }

    // Never log the order itself, because its work may contain secrets.
    private static string DescribeOrder(Order order) =>
        order switch
        {
            Order.Arm x => $"arm {x.Attempt.Id}",
            Order.Disarm x => $"disarm {x.Attempt}",
            Order.Kill x => $"kill {x.Attempt}",
            Order.Acknowledge x => $"acknowledge {x.Attempt}",
            Order.CutOff x => $"cut off {x.Attempt}",
            _ => order.GetType().Name,
        };
}
