using Dcron.Actors.Channels;
using Dcron.Actors.Primitives;
using Dcron.Core.Channels;
using Microsoft.Extensions.Logging;

namespace Dcron.Application.Alerts.Managed;

/// <summary>Merges this node's file-based and managed channels, and tracks changes to both.</summary>
public sealed partial class ChannelDirectory
{
    private readonly Lock gate = new();
    private readonly Reloadable<AlertSettings> files;
    private readonly ChannelCopy copy;
    private readonly ILogger log;
    private volatile AlertSettings effective;
    private HashSet<(string Channel, string Problem)> logged = [];

    public ChannelDirectory(Reloadable<AlertSettings> files, ChannelCopy copy, ILogger<ChannelDirectory> log)
    {
        this.files = files;
        this.copy = copy;
        this.log = log;
        effective = files.Value;
        Policies = new(effective.Policy);
        files.Subscribe(_ => Refresh());
        copy.Current.Subscribe(_ => Refresh());
    }

    public static string OverriddenMessage =>
        "a channel in the configuration files has the same name and is used instead. Delete this one, or rename that one";

    public AlertSettings FromFiles => files.Value;

    public AlertSettings Effective => effective;

    public Reloadable<AlertPolicy> Policies { get; }

    private void Refresh()
    {
        lock (gate)
        {
            var own = files.Value;
            var managed = copy.Current.Value;
            var isOverridden = managed.Channels.ToLookup(channel => own.Policy.Find(channel.Name) is not null);
            effective = Combine(own, [.. isOverridden[false]], managed.Keys);
            Policies.Set(effective.Policy);

            HashSet<(string Channel, string Problem)> problems =
            [
                .. effective.BrokenChannels.Select(one => (one.Key, one.Value)),
                .. isOverridden[true].Select(channel => (channel.Name, OverriddenMessage)),
            ];
            foreach (var (channel, problem) in problems.Except(logged))
                Unusable(log, channel, problem);
            logged = problems;
        }
    }

    private static AlertSettings Combine(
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
            var credentials = ChannelKey.Open(channel, keys);
            var problems = new List<Problem>();
            all.Add(
                own.ReadChannel(channel.Name, channel.Settings.SetItems(credentials ?? ChannelField.NoValues), problems)
            );
            // A broken channel keeps its route, so that its notifications are queued and listed instead of skipped.
            channels = channels.Add(
                all[^1].Policy.Find(channel.Name) ?? new AlertChannel(channel.Name, channel.Type, PerHour: 60)
            );
            if (credentials is null)
                broken[channel.Name] = WhyUndecryptable(channel, keys);
            else if (problems.Count > 0)
                broken[channel.Name] = string.Join("; ", problems);
        }

        return new AlertSettings
        {
            Policy = own.Policy with { Channels = channels },
            Targets = all.SelectMany(one => one.Targets).ToDictionary(),
            Zones = all.SelectMany(one => one.Zones).ToDictionary(),
            MailServers = all.SelectMany(one => one.MailServers).ToDictionary(),
            BrokenChannels = broken,
            Digests = own.Digests,
            KeyDir = own.KeyDir,
            ReadChannel = own.ReadChannel,
            HeartbeatUrl = own.HeartbeatUrl,
            HeartbeatInterval = own.HeartbeatInterval,
            OutageGrace = own.OutageGrace,
        };
    }

    private static string WhyUndecryptable(ManagedChannel channel, ImmutableArray<ChannelKey> keys) =>
        keys.Any(key => key.Id == channel.KeyId)
            ? $"its stored credentials are damaged. Enter {string.Join(", ", channel.Credentials)} again"
            : $"the key of its credentials ({channel.KeyId}) is missing. Enter {string.Join(", ", channel.Credentials)} again, "
                + $"or copy the key file into {AlertSettings.Section}.key-dir";

    [LoggerMessage(LogLevel.Warning, "Managed notification channel {Channel} cannot send: {Problem}")]
    private static partial void Unusable(ILogger log, string channel, string problem);
}
