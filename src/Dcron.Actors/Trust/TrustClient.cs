using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Trust;

/// <summary>Client of the trust actor. It performs no authorization.</summary>
public interface ITrustClient
{
    string NodeName { get; }

    /// <exception cref="SchedulerUnavailableException"/>
    Task<TrustAnswer> SendCommandAsync(TrustCommand command, CancellationToken cancel);

    /// <summary>Completes an answer with the nodes that did not fit into it.</summary>
    async Task<TrustState> ReadRemainingPagesAsync(TrustAnswer answer, CancellationToken cancel)
    {
        var state = answer.Book;
        while (answer.ContinuesAfterKey.Length > 0)
        {
            answer = await SendCommandAsync(new TrustCommand.Show(AfterKey: answer.ContinuesAfterKey), cancel);
            state = TrustPages.Join(state, answer.Book);
        }

        return state;
    }
}

public sealed class TrustClient(IReadOnlyActorRegistry registry, DcronSettings settings) : ITrustClient
{
    /// <summary>How often a node reports to the trust actor. After a failover, the new trust actor needs this long to
    /// learn of every node.</summary>
    public static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(3);

    public string NodeName => settings.NodeName;

    public async Task<TrustAnswer> SendCommandAsync(TrustCommand command, CancellationToken cancel) =>
        await TryAskAsync<TrustAnswer>(command, settings.ClientTimeout, cancel)
        ?? throw new SchedulerUnavailableException(
            $"No scheduler responded within {settings.ClientTimeout.TotalSeconds:0} s. The request may or may not have been applied; it is safe to retry."
        );

    /// <returns>Null if nothing changed within the report interval, or no scheduler answered.</returns>
    public Task<ClusterTrust?> SendReportAsync(TrustReport report, CancellationToken cancel) =>
        TryAskAsync<ClusterTrust>(report, ReportInterval, cancel);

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
