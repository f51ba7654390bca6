using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Microsoft.Extensions.Logging;

namespace Dcron.Actors.Upgrades;

/// <summary>The format version in the store, which a release checks at startup to decide whether it can read the
/// data.</summary>
public interface IStoreFormatMarker
{
    /// <summary>False if this kind of store skips <see cref="StoreFormat.V4"/>.</summary>
    bool SupportsFormat4 => false;

    Task<StoreFormat> ReadFormatAsync(CancellationToken cancel);

    /// <summary>Makes the releases of older formats refuse the store. It never lowers the format.</summary>
    Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel);
}

/// <summary>Decides whether this node may store or send data that an older release cannot read. All members must accept
/// the format, and the store's format version is raised first. Otherwise a node of the older release would start, and
/// fail only at a failover.</summary>
public sealed class FormatGate(
    IStoreFormatMarker storeFormatMarker,
    Func<IEnumerable<IReadOnlySet<string>>> getMemberRoles,
    ILogger log,
    TimeProvider clock
)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private readonly Dictionary<StoreFormat, (Task<bool> Done, long Started)> upgradesByFormat = [];

    /// <summary>The members that run an earlier release, and scheduler nodes with <c>keep-way-back</c>.</summary>
    public IReadOnlyList<string> GetBlockingNodes(StoreFormat format) => FindBlockingNodes(getMemberRoles(), format);

    internal static IReadOnlyList<string> FindBlockingNodes(
        IEnumerable<IReadOnlySet<string>> members,
        StoreFormat format
    ) =>
        [
            .. members
                .Where(roles => !NodeRoles.AllowsFormat(roles, format))
                .Select(roles => NodeRoles.DecodeName(roles) ?? ""),
        ];

    /// <summary>False outside a cluster, where the members are unknown. Does not change the store.</summary>
    public bool AllMembersAccept(StoreFormat format) => GetBlockingNodes(format).Count == 0 && getMemberRoles().Any();

    /// <summary>Whether the format may be written. Call it only when there is something to write, because enabling a
    /// format rules out a rollback. It never blocks: the first call starts the store upgrade, and the result is false
    /// until that is done.</summary>
    public bool TryEnable(StoreFormat format)
    {
        if (!AllMembersAccept(format))
            return false;
        lock (gate)
        {
            var (done, started) = upgradesByFormat.GetValueOrDefault(format);
            if (done is { IsCompletedSuccessfully: true, Result: true })
                return true;
            if (done is null || (done.IsCompleted && clock.GetElapsedTime(started) >= RetryDelay))
                upgradesByFormat[format] = (Task.Run(() => UpgradeStoreFormatAsync(format)), clock.GetTimestamp());
            return false;
        }
    }

    /// <summary>Like <see cref="TryEnable"/>, but waits until the store is upgraded. It never throws.</summary>
    public Task<bool> EnableAsync(StoreFormat format)
    {
        if (TryEnable(format))
            return Task.FromResult(true);
        if (!AllMembersAccept(format))
            return Task.FromResult(false);
        lock (gate)
            return upgradesByFormat.GetValueOrDefault(format).Done ?? Task.FromResult(false);
    }

    /// <summary>Why something that needs a newer format was not saved, and what to do about it.</summary>
    /// <param name="kind"><c>job</c> or <c>calendar</c>.</param>
    internal string ExplainSaveRefusal(string kind, string name, FormatRequirement required) =>
        ExplainSaveRefusal(kind, name, required, GetBlockingNodes(required.Format));

    internal static string ExplainSaveRefusal(
        string kind,
        string name,
        FormatRequirement required,
        IReadOnlyList<string> holders
    ) =>
        $"{kind} '{name}' uses {required.Feature}, which needs storage format {required.Format:D}. "
        + DescribeRemedy($"Saving the {kind}", required.Format, holders)
        + (required.Alternative is { } other ? $". To keep the format, {other}" : "");

    /// <summary>The format that the events of a command other than a put need, or null if any format will do.</summary>
    internal static StoreFormat? FindRequiredFormat(JobCommand command) =>
        command switch
        {
            JobCommand.MarkSucceeded => StoreFormat.V3,
            JobCommand.Run { Overrides.Nodes.IsEmpty: false } => StoreFormat.V5,
            _ => null,
        };

    internal static string ExplainRefusal(JobCommand command, IReadOnlyList<string> holders) =>
        command is JobCommand.Run
            ? $"a run on named nodes needs storage format 5. {DescribeRemedy("The first such run", StoreFormat.V5, holders)}"
                + ". To keep the format, use 'dcron run' without naming nodes"
            : $"marking a run as succeeded needs storage format 3. {DescribeRemedy("The first mark", StoreFormat.V3, holders)}";

    internal string ExplainInvitationRefusal() =>
        $"An invitation with several uses needs storage format 5. {DescribeRemedy("Creating it", StoreFormat.V5, GetBlockingNodes(StoreFormat.V5))}.";

    private static string DescribeRemedy(string action, StoreFormat format, IReadOnlyList<string> holders) =>
        holders.Count > 0
            ? $"That format is held back by {NameList.Summarize([.. holders.Order(StringComparer.Ordinal)])}. "
                + $"Upgrade all nodes and turn dcron.cluster.allow-rollback off. {action} then rules out a rollback to 0.{(int)format - 1}.0"
            : "The store could not be upgraded to it. Check the active scheduler's log, and try again";

    /// <summary>Describes the store's format, the possible rollbacks, and the nodes blocking newer formats.</summary>
    public async Task<string> DescribeStoreFormatAsync(CancellationToken cancel)
    {
        var stored = await storeFormatMarker.ReadFormatAsync(cancel);
        var rollback = stored switch
        {
            StoreFormat.V1 => "rollback to 0.1.0 or later is possible",
            StoreFormat.V2 => "rollback to 0.2.0 or later is possible",
            StoreFormat.V3 => "rollback to 0.3.0 or later is possible",
            StoreFormat.V4 => "rollback to 0.4.0 is possible",
            _ => "a rollback needs a backup from before the upgrade",
        };
        var newer = Enum.GetValues<StoreFormat>()
            .Where(format => format > stored && (format != StoreFormat.V4 || storeFormatMarker.SupportsFormat4))
            .Select(format =>
                GetBlockingNodes(format) is { Count: > 0 } holders
                    ? $"; format {format:D} is held back by {NameList.Summarize([.. holders.Order(StringComparer.Ordinal)])}"
                    : $"; format {format:D} begins when it is needed, unless dcron.cluster.allow-rollback prevents it"
            );
        return $"Storage format {stored:D}: {rollback}{string.Concat(newer)}";
    }

    private async Task<bool> UpgradeStoreFormatAsync(StoreFormat format)
    {
        try
        {
            if (await storeFormatMarker.ReadFormatAsync(CancellationToken.None) >= format)
                return true;
            await storeFormatMarker.RaiseFormatAsync(format, CancellationToken.None);
            log.LogInformation(
                "Upgraded the store to format {Format}. Releases that do not know this format refuse to start on it.",
                (int)format
            );
            return true;
        }
        catch (Exception e)
        {
            log.LogWarning(
                "Could not upgrade the store to format {Format}, so the older format stays in use: {Reason}",
                (int)format,
                e.Message
            );
            return false;
        }
    }
}
