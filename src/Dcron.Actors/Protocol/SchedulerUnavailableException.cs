namespace Dcron.Actors.Protocol;

/// <summary>The scheduler or history did not respond in time. The command may or may not have been executed.</summary>
public sealed class SchedulerUnavailableException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>False if a retry could apply the request twice. Responses must not suggest one then.</summary>
    public bool IsSafeToRetry { get; private init; } = true;

    /// <summary>True if the command was certainly not sent.</summary>
    public bool WasNeverSent { get; init; }

    /// <summary>Sends a request that is not safe to retry, such as a manual run without an idempotency key.</summary>
    /// <param name="risk">Says what may have happened, and what to check.</param>
    public static async Task<T> SendNonIdempotentAsync<T>(Func<Task<T>> request, string risk)
    {
        try
        {
            return await request();
        }
        catch (SchedulerUnavailableException e) when (!e.WasNeverSent)
        {
            throw new SchedulerUnavailableException($"The scheduler did not respond in time. {risk}", e)
            {
                IsSafeToRetry = false,
            };
        }
    }
}
