using Dcron.Actors.Channels;
using Dcron.Actors.Primitives;
using Dcron.Core.Channels;

namespace Dcron.Application.Alerts.Managed;

/// <summary>Merges this node's file-based and managed channels, and tracks changes to both.</summary>
public sealed partial class ChannelDirectory
{
    private readonly Lock refreshLock = new();
    private readonly Reloadable<AlertSettings> fileSettings;
    private readonly ChannelReplica managedChannelCache;
    private readonly ILogger log;
    private volatile AlertSettings effectiveSettings;
    private HashSet<(string Channel, string Problem)> loggedProblems = [];

    public ChannelDirectory(Reloadable<AlertSettings> files, ChannelReplica copy, ILogger<ChannelDirectory> log)
    {
        fileSettings = files;
        managedChannelCache = copy;
        this.log = log;
        effectiveSettings = files.Value;
        EffectivePolicy = new(effectiveSettings.Policy);
        files.Subscribe(_ => Refresh());
        copy.Current.Subscribe(_ => Refresh());
    }

    public static string OverriddenMessage =>
        "a channel in the configuration files has the same name and is used instead. Delete this one, or rename that one";

    public AlertSettings FileSettings => fileSettings.Value;

    public AlertSettings EffectiveSettings => effectiveSettings;

    public Reloadable<AlertPolicy> EffectivePolicy { get; }

    private void Refresh()
    {
        lock (refreshLock)
        {
            var own = fileSettings.Value;
            var managed = managedChannelCache.Current.Value;
            var isOverridden = managed.Channels.ToLookup(channel => own.Policy.FindChannel(channel.Name) is not null);
            effectiveSettings = MergeManagedChannels(own, [.. isOverridden[false]], managed.EncryptionKeys);
            EffectivePolicy.Set(effectiveSettings.Policy);

            HashSet<(string Channel, string Problem)> problems =
            [
                .. effectiveSettings.ErrorsByChannel.Select(one => (one.Key, one.Value)),
                .. isOverridden[true].Select(channel => (channel.Name, OverriddenMessage)),
            ];
            foreach (var (channel, problem) in problems.Except(loggedProblems))
                LogChannelUnusable(log, channel, problem);
            loggedProblems = problems;
        }
    }

    private static AlertSettings MergeManagedChannels(
        AlertSettings own,
        List<ManagedChannel> managed,
        ImmutableArray<ChannelKey> keys
    )
    {
        if (managed.Count == 0)
            return own;
        var all = new List<AlertSettings> { own };
        var channels = own.Policy.Channels;
        var broken = new Dictionary<string, string>();
        foreach (var channel in managed)
        {
            var credentials = ChannelKey.DecryptCredentials(channel, keys);
            var problems = new List<Problem>();
            var values = channel.Settings.SetItems(credentials ?? ChannelField.EmptyValues);
            all.Add(own.ManagedChannelReader(channel.Name, values, problems));
            // A broken channel keeps its route, so that its notifications are queued and listed instead of skipped.
            var route = all[^1].Policy.FindChannel(channel.Name);
            channels = channels.Add(route ?? new AlertChannel(channel.Name, channel.Type, MaxMessagesPerHour: 60));
            if (credentials is null)
                broken[channel.Name] = ExplainDecryptionFailure(channel, keys);
            else if (problems.Count > 0)
                broken[channel.Name] = string.Join("; ", problems);
        }

        return own with
        {
            Policy = own.Policy with { Channels = channels },
            HttpTargetsByChannel = all.SelectMany(one => one.HttpTargetsByChannel).ToDictionary(),
            TimeZonesByChannel = all.SelectMany(one => one.TimeZonesByChannel).ToDictionary(),
            MailServers = all.SelectMany(one => one.MailServers).ToDictionary(),
            ErrorsByChannel = broken,
        };
    }

    private static string ExplainDecryptionFailure(ManagedChannel channel, ImmutableArray<ChannelKey> keys) =>
        keys.Any(key => key.Id == channel.KeyId)
            ? $"its stored credentials are damaged. Enter {string.Join(", ", channel.Credentials)} again"
            : $"the key of its credentials ({channel.KeyId}) is missing. Enter {string.Join(", ", channel.Credentials)} again, "
                + $"or copy the key file into {AlertSettings.ConfigSection}.key-dir";

    [LoggerMessage(LogLevel.Warning, "Managed notification channel {Channel} cannot send: {Problem}")]
    private static partial void LogChannelUnusable(ILogger log, string channel, string problem);
}
