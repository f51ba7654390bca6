using System.Collections.Immutable;

namespace Dcron.Actors.Protocol;

/// <summary>No scheduler (or no history) answered in time. Whether a command was carried out is not known.</summary>
public sealed class SchedulerUnavailableException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>False: a repeated request could act twice, so nothing may invite one.</summary>
    public bool IsSafeToRetry { get; private init; } = true;

    /// <summary>It is certain that the command was not sent.</summary>
    public bool ChangedNothing { get; init; }

    /// <summary>Runs a request that a repetition would not merely confirm, such as a run without a key.</summary>
    /// <param name="risk">Says what may have happened, and what to check.</param>
    public static async Task<T> SendOnceAsync<T>(Func<Task<T>> request, string risk)
    {
        try
        {
            return await request();
        }
        catch (SchedulerUnavailableException e) when (!e.ChangedNothing)
        {
            throw new SchedulerUnavailableException($"The scheduler did not respond in time. {risk}", e) { IsSafeToRetry = false };
        }
    }
}
