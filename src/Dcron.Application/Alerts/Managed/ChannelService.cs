using Dcron.Actors.Channels;
using Dcron.Application.Access;
using Dcron.Application.Errors;
using Dcron.Core.Channels;
using Values = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace Dcron.Application.Alerts.Managed;

public sealed record ChannelSaved(ChannelInfo Channel, JobChange Change, ImmutableArray<string> UnconfirmedNodes);

/// <summary>Lists notification channels and edits the managed ones. Credentials are encrypted here and never
/// returned.</summary>
public sealed class ChannelService(
    CallerContext access,
    IChannelClient client,
    ChannelReplica channelReplica,
    ChannelDirectory directory,
    ChannelList channelList
)
{
    /// <summary>Whether an email channel may omit its own mail server.</summary>
    public bool HasDefaultMailServer
    {
        get
        {
            var problems = new List<Problem>();
            var values = ChannelField.EmptyValues.Add("type", "email").Add("to", AlertChannel.OwnerRecipientKeyword);
            directory.FileSettings.ManagedChannelReader("email", values, problems);
            return problems.Count == 0;
        }
    }

    public async Task<IReadOnlyList<ChannelInfo>> ListAsync(CancellationToken cancel)
    {
        access.RequirePermission(Right.SeeAll);
        return await channelList.ReadAsync(cancel);
    }

    public async Task<ChannelInfo> GetAsync(string name, CancellationToken cancel) =>
        (await ListAsync(cancel)).FirstOrDefault(info => info.Name == name) ?? throw CreateNotFoundError(name);

    /// <summary>Creates or replaces a channel. Credentials that <paramref name="given"/> omits are kept, unless their
    /// destination changes.</summary>
    /// <param name="revision">The revision that the caller edited, 0 for a new channel, or null to skip the
    /// check.</param>
    public async Task<ChannelSaved> PutAsync(string name, Values given, long? revision, CancellationToken cancel)
    {
        var change = new Change("channel.put", $"channel/{Excerpt.TruncateForErrorMessage(name)}");
        access.RequirePermission(Right.Administer, change);
        if (!ChannelRules.IsValidName(name))
            throw RefusalException.ValidationFailed(
                new Problem("name", $"must be {ChannelRules.ValidNameDescription}", "ops-slack")
            );
        var stored = await FindAsync(name, cancel);
        if (await IsDefinedInFileAsync(name, stored, cancel))
            throw CreateDefinedInFileError(name);
        if (revision == 0 && stored is not null)
            throw new RefusalException(
                ProblemKind.ClusterRefused,
                $"Channel '{name}' already exists. Choose another name."
            );

        var credentials = stored is null
            ? ChannelField.EmptyValues
            : ChannelKey.DecryptCredentials(stored, channelReplica.ReadKeys());
        var problems = new List<Problem>();
        var values = ChannelRules.MergeWithStoredCredentials(stored, credentials, given, problems);
        directory.FileSettings.ManagedChannelReader(name, values, problems);
        RefusalException.ThrowIfAny(problems.DistinctBy(problem => problem.Field));

        var before = (stored?.Settings ?? ChannelField.EmptyValues).SetItems(credentials ?? ChannelField.EmptyValues);
        var isSame = stored is not null && credentials is not null && before.SequenceEqual(values);
        var put = isSame ? new ChannelCommand.Put(stored!, []) : CreateEncryptedPutCommand(name, values);
        put = put with { Channel = put.Channel with { Revision = revision ?? stored?.Revision ?? 0 } };
        var changes = ChannelRules.DescribeChanges(before, values);
        var answer = await SendAsync(change with { Command = changes }, put, cancel);
        var saved = channelReplica.Current.Value.Channels.FirstOrDefault(channel =>
            channel.Name == name && channel.Ciphertext == put.Channel.Ciphertext
        );
        var kind =
            !answer.Changed ? JobChange.None
            : stored is null ? JobChange.Created
            : JobChange.Updated;
        return new ChannelSaved(channelList.ToChannelInfo(saved ?? put.Channel), kind, answer.Unreached);
    }

    /// <summary>Returns the nodes that did not confirm the deletion in time.</summary>
    public async Task<ImmutableArray<string>> DeleteAsync(string name, CancellationToken cancel)
    {
        var change = new Change("channel.delete", $"channel/{Excerpt.TruncateForErrorMessage(name)}");
        access.RequirePermission(Right.Administer, change);
        if (await FindAsync(name, cancel) is not { } stored)
            throw await IsDefinedInFileAsync(name, null, cancel)
                ? CreateDefinedInFileError(name)
                : CreateNotFoundError(name);
        var was = $"was {ChannelRules.DescribeChanges(ChannelField.EmptyValues, stored.Settings)}";
        return (await SendAsync(change with { Command = was }, new ChannelCommand.Delete(name), cancel)).Unreached;
    }

    private static RefusalException CreateNotFoundError(string name) =>
        new(ProblemKind.ChannelNotFound, $"Channel '{Excerpt.TruncateForErrorMessage(name)}' does not exist.");

    private static RefusalException CreateDefinedInFileError(string name) =>
        new(
            ProblemKind.ClusterRefused,
            $"Channel '{name}' is defined in a configuration file. Change it there, or choose another name."
        );

    private async Task<ManagedChannel?> FindAsync(string name, CancellationToken cancel)
    {
        await client.WaitUntilLoadedAsync(cancel);
        return channelReplica.Current.Value.Channels.FirstOrDefault(channel => channel.Name == name);
    }

    private async Task<bool> IsDefinedInFileAsync(string name, ManagedChannel? stored, CancellationToken cancel) =>
        directory.FileSettings.Policy.FindChannel(name) is not null
        || (
            stored is null
            && (await ListAsync(cancel)).Any(info => info is { ManagedDefinition: null } && info.Name == name)
        );

    private ChannelCommand.Put CreateEncryptedPutCommand(string name, Values values)
    {
        var credentialNames = ChannelField.All.Where(field => field.IsCredential).Select(field => field.Name);
        var settings = values.RemoveRange(credentialNames);
        var channel = new ManagedChannel(name, settings)
        {
            UpdatedAt = access.Now,
            UpdatedBy = access.FormatAuthor(""),
        };
        if (settings.Count == values.Count)
            return new ChannelCommand.Put(channel, []);
        try
        {
            var key = channelReplica.GetOrCreateKey();
            return new ChannelCommand.Put(key.EncryptCredentials(channel, values.RemoveRange(settings.Keys)), [key]);
        }
        catch (IOException e)
        {
            throw new RefusalException(
                ProblemKind.ClusterRefused,
                $"This node cannot create the encryption key for credentials: {e.Message} Make {AlertSettings.ConfigSection}.key-dir writable, or put a key in it."
            );
        }
    }

    private async Task<ChannelAnswer> SendAsync(Change change, ChannelCommand command, CancellationToken cancel)
    {
        var send = () => client.SendAsync(command, cancel);
        var answer = await access.RunAuthorizedChangeAsync(Right.Administer, change, send, cancel);
        return answer.Refusal.Length == 0
            ? answer
            : throw new RefusalException(ProblemKind.ClusterRefused, answer.Refusal);
    }
}
