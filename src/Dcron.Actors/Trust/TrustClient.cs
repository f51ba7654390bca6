using Akka.Actor;
using Akka.Hosting;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Core.Trust;

namespace Dcron.Actors.Trust;

/// <summary>The way to the keeper of trust. It checks no rights.</summary>
public interface ITrustClient
{
    /// <summary>The name of the node that asks.</summary>
    string Node { get; }

    /// <exception cref="SchedulerUnavailableException"/>
    Task<TrustAnswer> AskAsync(TrustCommand command, CancellationToken cancel);
}

public sealed class TrustClient(IReadOnlyActorRegistry registry, DcronSettings settings) : ITrustClient
{
    /// <summary>So long after a takeover the new keeper knows of every node.</summary>
    public static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(3);

    public string Node => settings.NodeName;

    public async Task<TrustAnswer> AskAsync(TrustCommand command, CancellationToken cancel) =>
        await TryAskAsync<TrustAnswer>(command, settings.ClientTimeout, cancel) ?? throw new SchedulerUnavailableException(
            $"No scheduler responded within {settings.ClientTimeout.TotalSeconds:0} s. The request may or may not have been applied; it is safe to retry.");

    /// <returns>Null: there was nothing new for a while, or no scheduler.</returns>
    public Task<ClusterTrust?> ReportAsync(TrustReport report, CancellationToken cancel) => TryAskAsync<ClusterTrust>(report, ReportEvery, cancel);

    private async Task<T?> TryAskAsync<T>(object message, TimeSpan within, CancellationToken cancel)
        where T : class
    {
        try
        {
            return await (await registry.GetAsync<SchedulerProxy>(cancel)).Ask<T>(message, within, cancel);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
