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
    Task<TrustState> ReadRemainingPagesAsync(TrustAnswer answer, CancellationToken cancel) =>
        TrustClient.ReadPagesAsync(answer, key => SendCommandAsync(new TrustCommand.Show(AfterKey: key), cancel));
}

public sealed class TrustClient(IReadOnlyActorRegistry registry, DcronSettings settings) : ITrustClient
{
    /// <summary>How often a node reports to the trust actor. After a failover, the new trust actor needs this long to
    /// learn of every node.</summary>
    public static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(3);

    public string NodeName => settings.NodeName;

    public Task<TrustAnswer> SendCommandAsync(TrustCommand command, CancellationToken cancel) =>
        AskAsync(command, cancel);

    /// <param name="own">The list whose version is reported.</param>
    /// <returns>Null if nothing changed within the report interval, or no scheduler answered.</returns>
    public async Task<ClusterTrust?> SendReportAsync(TrustReport report, ClusterTrust own, CancellationToken cancel) =>
        await TryAskAsync<object>(report, ReportInterval, cancel) is { } answer
            ? await ResolveUpdateAsync(answer, own, key => AskAsync(report with { AfterKey = key }, cancel))
            : null;

    internal static async Task<ClusterTrust> ResolveUpdateAsync(
        object answer,
        ClusterTrust own,
        Func<string, Task<TrustAnswer>> readAfterKey
    ) =>
        answer switch
        {
            TrustChange change => change.ApplyTo(new(own, [], [])).Cluster,
            TrustAnswer firstPage => (await ReadPagesAsync(firstPage, readAfterKey)).Cluster,
            _ => (ClusterTrust)answer,
        };

    internal static async Task<TrustState> ReadPagesAsync(
        TrustAnswer answer,
        Func<string, Task<TrustAnswer>> readAfterKey
    )
    {
        var state = answer.Book;
        while (answer.ContinuesAfterKey.Length > 0)
        {
            answer = await readAfterKey(answer.ContinuesAfterKey);
            state = TrustPages.Join(state, answer.Book);
        }

        return state;
    }

    private async Task<TrustAnswer> AskAsync(object message, CancellationToken cancel) =>
        await TryAskAsync<TrustAnswer>(message, settings.ClientTimeout, cancel)
        ?? throw new SchedulerUnavailableException(
            $"No scheduler responded within {settings.ClientTimeout.TotalSeconds:0} s. The request may or may not have been applied; it is safe to retry."
        );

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
