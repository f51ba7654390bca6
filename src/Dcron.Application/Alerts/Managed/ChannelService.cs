using System.Collections.Immutable;
using Dcron.Actors.Channels;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Contracts.Errors;
using Dcron.Core.Alerts;
using Dcron.Core.Channels;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Values = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace Dcron.Application.Alerts.Managed;

public enum ChannelStatus
{
    Ok,
    Broken,
    Overridden,
    Failing,
}

/// <summary>A channel as callers see it.</summary>
/// <param name="Managed">Null: it is in a configuration file.</param>
/// <param name="Problem">Empty if the status is ok.</param>
public sealed record ChannelInfo(string Name, string Type, string Receives, ManagedChannel? Managed, ChannelStatus Status, string Problem)
{
    /// <summary>The latest delivery that was attempted.</summary>
    public Delivery? Latest { get; init; }
}

/// <param name="Unreached">The nodes that did not confirm the change in time.</param>
public sealed record ChannelSaved(ChannelInfo Channel, JobChange Change, ImmutableArray<string> Unreached);

/// <summary>Lists the notification channels, and changes the managed ones. A credential is encrypted here, and nothing returns it.</summary>
public sealed class ChannelService(CallerContext access, IChannelClient client, ChannelCopy copy, ChannelDirectory directory, AlertService alerts)
{
    /// <summary>Whether an email channel can do without a mail server of its own.</summary>
    public bool HasDefaultMailServer
    {
        get
        {
            var problems = new List<Problem>();
            directory.FromFiles.ReadChannel("email", ChannelField.NoValues.Add("type", "email").Add("to", AlertChannel.OwnerWord), problems);
            return problems.Count == 0;
        }
    }

    /// <summary>By name. A managed channel comes before the one in a file that overrides it.</summary>
    public async Task<IReadOnlyList<ChannelInfo>> ListAsync(CancellationToken cancel)
    {
        access.Demand(Right.SeeAll);
        await client.LoadAsync(cancel);
        var before = copy.Current.Value.Channels;
        var shown = await alerts.ShowAsync(null, null, 0, cancel);
        var managed = copy.Current.Value.Channels;
        // The scheduler's files count, and this node may not have the same ones.
        var inFiles = shown.Channels
            .Where(view => directory.FromFiles.Policy.Find(view.Name) is not null || !before.Concat(managed).Any(channel => channel.Name == view.Name))
            .Select(view => new ChannelInfo(view.Name, view.Type, view.Gets, null, ChannelStatus.Ok, ""));
        var attempted = shown.Deliveries.Where(delivery => delivery.IsOver || delivery.Detail.Length > 0 && delivery.Tries > 0).ToLookup(one => one.Channel);
        return
        [
            .. from info in managed.Select(InfoOf).Concat(inFiles).OrderBy(info => info.Name, StringComparer.Ordinal)
               select info.Status == ChannelStatus.Overridden ? info : WithLatest(info, attempted[info.Name].MaxBy(delivery => delivery.ChangedAt)),
        ];
    }

    public async Task<ChannelInfo> ShowAsync(string name, CancellationToken cancel) =>
        (await ListAsync(cancel)).FirstOrDefault(info => info.Name == name) ?? throw NotFound(name);

    /// <summary>Creates or replaces a channel. Credentials that <paramref name="given"/> omits are kept, unless their destination changes.</summary>
    /// <param name="revision">The revision that the caller has edited, or 0 for a new channel. Null: any.</param>
    public async Task<ChannelSaved> PutAsync(string name, Values given, long? revision, CancellationToken cancel)
    {
        var change = new Change("channel.put", $"channel/{Excerpt.Of(name)}");
        access.Demand(Right.Administer, change);
        if (!ChannelRules.IsName(name)) throw RefusalException.Invalid(new Problem("name", $"must be {ChannelRules.NameRule}", "ops-slack"));
        var stored = await FindAsync(name, cancel);
        if (await IsInFileAsync(name, stored, cancel)) throw InFile(name);
        if (revision == 0 && stored is not null)
            throw new RefusalException(ProblemKind.ClusterRefused, $"Channel '{name}' already exists. Choose another name.");

        var (credentials, problems) = (stored is null ? ChannelField.NoValues : ChannelKey.Open(stored, copy.ReadKeys()), new List<Problem>());
        var values = ChannelRules.Merge(stored, credentials, given, problems);
        directory.FromFiles.ReadChannel(name, values, problems);
        RefusalException.ThrowIfAny(problems.DistinctBy(problem => problem.Field));

        var before = (stored?.Settings ?? ChannelField.NoValues).SetItems(credentials ?? ChannelField.NoValues);
        var isSame = stored is not null && credentials is not null && before.SequenceEqual(values);
        var put = isSame ? new ChannelCommand.Put(stored!, []) : Encrypt(name, values);
        put = put with { Channel = put.Channel with { Revision = revision ?? stored?.Revision ?? 0 } };
        var answer = await SendAsync(change with { Command = ChannelRules.Describe(before, values) }, put, cancel);
        var saved = copy.Current.Value.Channels.FirstOrDefault(channel => channel.Name == name && channel.Ciphertext == put.Channel.Ciphertext);
        var kind = !answer.Changed ? JobChange.None : stored is null ? JobChange.Created : JobChange.Updated;
        return new ChannelSaved(InfoOf(saved ?? put.Channel), kind, answer.Unreached);
    }

    /// <returns>The nodes that did not confirm it in time.</returns>
    public async Task<ImmutableArray<string>> DeleteAsync(string name, CancellationToken cancel)
    {
        var change = new Change("channel.delete", $"channel/{Excerpt.Of(name)}");
        access.Demand(Right.Administer, change);
        if (await FindAsync(name, cancel) is not { } stored) throw await IsInFileAsync(name, null, cancel) ? InFile(name) : NotFound(name);
        var was = $"was {ChannelRules.Describe(ChannelField.NoValues, stored.Settings)}";
        return (await SendAsync(change with { Command = was }, new ChannelCommand.Delete(name), cancel)).Unreached;
    }

    private static ChannelInfo WithLatest(ChannelInfo info, Delivery? latest)
    {
        if (info.Status != ChannelStatus.Ok || latest is null or { State: DeliveryState.Delivered }) return info with { Latest = latest };
        var problem = $"its latest delivery {(latest.IsOver ? "failed" : "is being retried")}: {latest.Detail}";
        return info with { Latest = latest, Status = ChannelStatus.Failing, Problem = problem };
    }

    private static RefusalException NotFound(string name) => new(ProblemKind.ChannelNotFound, $"Channel '{Excerpt.Of(name)}' does not exist.");

    private static RefusalException InFile(string name) =>
        new(ProblemKind.ClusterRefused, $"Channel '{name}' is defined in a configuration file. Change it there, or choose another name.");

    private async Task<ManagedChannel?> FindAsync(string name, CancellationToken cancel)
    {
        await client.LoadAsync(cancel);
        return copy.Current.Value.Channels.FirstOrDefault(channel => channel.Name == name);
    }

    private async Task<bool> IsInFileAsync(string name, ManagedChannel? stored, CancellationToken cancel) =>
        directory.FromFiles.Policy.Find(name) is not null
        || (stored is null && (await ListAsync(cancel)).Any(info => info is { Managed: null } && info.Name == name));

    private ChannelCommand.Put Encrypt(string name, Values values)
    {
        var settings = values.RemoveRange(ChannelField.All.Where(field => field.IsCredential).Select(field => field.Name));
        var channel = new ManagedChannel(name, settings) { UpdatedAt = access.Now, UpdatedBy = access.By("") };
        if (settings.Count == values.Count) return new ChannelCommand.Put(channel, []);
        try
        {
            var key = copy.KeyForWriting();
            return new ChannelCommand.Put(key.Seal(channel, values.RemoveRange(settings.Keys)), [key]);
        }
        catch (IOException e)
        {
            throw new RefusalException(ProblemKind.ClusterRefused,
                $"This node cannot create the encryption key for credentials: {e.Message} Make {AlertSettings.Section}.key-dir writable, or put a key in it.");
        }
    }

    private async Task<ChannelAnswer> SendAsync(Change change, ChannelCommand command, CancellationToken cancel)
    {
        var answer = await access.ChangeAsync(Right.Administer, change, () => client.SendAsync(command, cancel), cancel);
        return answer.Refusal.Length == 0 ? answer : throw new RefusalException(ProblemKind.ClusterRefused, answer.Refusal);
    }

    private ChannelInfo InfoOf(ManagedChannel channel)
    {
        if (directory.FromFiles.Policy.Find(channel.Name) is not null)
            return new ChannelInfo(channel.Name, channel.Type, "nothing", channel, ChannelStatus.Overridden, ChannelDirectory.Overridden);
        var (settings, problem) = (directory.Effective, directory.Effective.Broken.GetValueOrDefault(channel.Name));
        var receives = settings.Policy.Find(channel.Name)?.Describe() ?? "";
        return new ChannelInfo(channel.Name, channel.Type, receives, channel, problem is null ? ChannelStatus.Ok : ChannelStatus.Broken, problem ?? "");
    }
}
