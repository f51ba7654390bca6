using Values = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace Dcron.Core.Channels;

/// <summary>The rules for changing managed channels.</summary>
public static class ChannelRules
{
    // These limits keep all channels within one message, even after Base64 encoding.
    public const int MaxChannels = 200,
        MaxBytesPerChannel = 8192;

    public const string ValidNameDescription = "1 to 64 letters, digits, '_' and '-'";

    private static readonly string[] DestinationFields = ["url", "smtp.host", "smtp.port", "smtp.security"];

    public static bool IsValidName(string name) =>
        name.Length is > 0 and <= 64 && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    /// <summary>
    /// The values of a channel after an update: the given ones, and the stored credentials that the update omits.
    /// </summary>
    /// <param name="credentials">The credentials of <paramref name="stored"/>, or null if they cannot be
    /// decrypted.</param>
    /// <param name="given">An empty value removes a credential.</param>
    public static Values MergeWithStoredCredentials(
        ManagedChannel? stored,
        Values? credentials,
        Values given,
        List<Problem> problems
    )
    {
        var type = given.GetValueOrDefault("type", "");
        var before = (stored?.Settings ?? ChannelField.EmptyValues).SetItems(credentials ?? ChannelField.EmptyValues);
        var omitted = (stored?.Credentials ?? [])
            .Where(name => !given.ContainsKey(name) && ChannelField.Find(name)?.AppliesTo(type) == true)
            .ToList();
        var after = given
            .RemoveRange(given.Keys.Where(name => given[name].Length == 0))
            .SetItems(before.Where(value => omitted.Contains(value.Key)));
        var moved = Array.Find(DestinationFields, name =>
            before.GetValueOrDefault(name) != after.GetValueOrDefault(name)
        );
        if (credentials is null || moved is not null)
        {
            var why = credentials is null ? "the stored value cannot be decrypted" : $"{moved} has changed";
            foreach (var name in omitted)
                problems.Add(new Problem(name, $"must be entered again or removed, because {why}"));
        }

        // Proxies route by the Host header, so setting it could redirect stored credentials.
        var headers = ChannelField.SplitItems(after.GetValueOrDefault("headers", ""));
        if (headers.Any(line => line.Split(':')[0].Trim().Equals("Host", StringComparison.OrdinalIgnoreCase)))
            problems.Add(new Problem("headers", "must not set Host; put the host name in the URL"));
        if (after.Values.Sum(Encoding.UTF8.GetByteCount) > MaxBytesPerChannel)
            problems.Add(new Problem("", $"A channel's values are limited to {MaxBytesPerChannel} bytes in total"));
        return after;
    }

    /// <summary>Describes the change for the audit log, without credential values.</summary>
    public static string DescribeChanges(Values before, Values after)
    {
        var changes = new List<string>();
        foreach (var field in ChannelField.All)
        {
            var value = after.GetValueOrDefault(field.Name);
            if (value == before.GetValueOrDefault(field.Name))
                continue;

            if (value is null)
                changes.Add($"{field.Name} removed");
            else if (field.IsCredential)
                changes.Add($"{field.Name} entered");
            else
                changes.Add($"{field.Name} = {value.Replace("\n", ", ")}");
        }

        return string.Join("; ", changes);
    }

    /// <param name="version">The version that the list has after the change.</param>
    /// <returns>The entry is empty if nothing changes. The refusal is empty if the command is accepted.</returns>
    public static (ChannelEntry Entry, string Refusal) EvaluateCommand(
        ImmutableArray<ManagedChannel> channels,
        ChannelCommand command,
        long version
    )
    {
        var none = new ChannelEntry([], []);
        if (command is ChannelCommand.Put { Channel: var asked } && (Find(asked.Name)?.Revision ?? 0) != asked.Revision)
            return (none, $"Channel '{asked.Name}' was changed by another request. Check it, and try again.");
        var entry = command switch
        {
            ChannelCommand.Put put when !HasSameSettingsAndCredentials(Find(put.Channel.Name), put.Channel) =>
                CreateSaveEntry([put.Channel]),
            ChannelCommand.Delete delete when Find(delete.Name) is not null => new ChannelEntry([], [delete.Name]),
            ChannelCommand.Restore restore => CreateSaveEntry(
                restore.Channels.Where(channel => Find(channel.Name) is null)
            ),
            _ => none,
        };
        return entry.ApplyTo(channels).Length <= MaxChannels
            ? (entry, "")
            : (none, $"A cluster can have at most {MaxChannels} managed channels. Delete one first.");

        ManagedChannel? Find(string name) => channels.FirstOrDefault(channel => channel.Name == name);

        ChannelEntry CreateSaveEntry(IEnumerable<ManagedChannel> saved) =>
            new([.. saved.Select(channel => channel with { Revision = version })], []);
    }

    private static bool HasSameSettingsAndCredentials(ManagedChannel? stored, ManagedChannel asked) =>
        stored?.Ciphertext == asked.Ciphertext && stored.Settings.SequenceEqual(asked.Settings);
}
