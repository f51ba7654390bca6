using System.Data.Common;
using Akka.Pattern;
using Akka.Persistence.Etcd.Client;

namespace Dcron.Node.Logging;

/// <summary>Condenses the errors of a store outage into one line a minute. Every persistent actor retries by itself,
/// and Akka logs each failure with the same stack trace.</summary>
internal sealed class StoreOutageLog
{
    private static readonly TimeSpan MinLogInterval = TimeSpan.FromMinutes(1);

    private DateTime? lastLoggedAt;
    private int suppressedErrorCount;

    /// <summary>Returns the exception that indicates a store outage, or null for any other fault, which needs its stack
    /// trace.</summary>
    public static Exception? FindOutage(Exception? fault) =>
        fault switch
        {
            null => null,
            OpenCircuitException
            or DbException { IsTransient: true }
            or EtcdException { Fault: EtcdFault.Unavailable or EtcdFault.TimedOut } => fault,
            AggregateException all => all.InnerExceptions.Select(FindOutage).FirstOrDefault(found => found is not null),
            _ => FindOutage(fault.InnerException),
        };

    public string? GetThrottledMessage(Exception outage, DateTime at)
    {
        if (lastLoggedAt is { } last && (at - last).Duration() < MinLogInterval)
        {
            suppressedErrorCount++;
            return null;
        }

        var repeats =
            suppressedErrorCount > 0
                ? $" {suppressedErrorCount} similar errors since the last report are logged at level debug."
                : "";
        lastLoggedAt = at;
        suppressedErrorCount = 0;
        return $"The store is unavailable; requests are retried: {outage.Message.TrimEnd('.')}.{repeats}";
    }
}
