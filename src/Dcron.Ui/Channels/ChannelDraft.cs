using Dcron.Core.Channels;

namespace Dcron.Ui.Channels;

/// <summary>The values entered in the channel form. It never holds a stored credential.</summary>
public sealed class ChannelDraft(ManagedChannel? storedChannel)
{
    private readonly Dictionary<string, string> values = new(
        storedChannel?.Settings ?? ChannelField.EmptyValues.Add("type", "slack")
    );

    /// <summary>Null for a new channel.</summary>
    public ManagedChannel? StoredChannel => storedChannel;

    public string Name { get; set; } = storedChannel?.Name ?? "";

    public HashSet<string> CredentialsToRemove { get; } = [];

    public IReadOnlyList<Problem> Problems { get; set; } = [];

    public string this[string field]
    {
        get => values.GetValueOrDefault(field, "");
        set => values[field] = value;
    }

    public bool HasField(string field) => ChannelField.Find(field)!.AppliesTo(this["type"]);

    public bool HasStoredCredential(string credential) => storedChannel?.Credentials.Contains(credential) == true;

    public string? ErrorFor(string field)
    {
        bool IsAbout(string path) => path == field || path.StartsWith(field + "[", StringComparison.Ordinal);
        return Problems.FirstOrDefault(problem => IsAbout(problem.Field))?.Message;
    }

    public void ToggleListItem(string field, string item)
    {
        var items = ChannelField.SplitItems(this[field]);
        this[field] = string.Join('\n', items.Contains(item) ? items.Remove(item) : items.Add(item));
    }

    /// <summary>The values to save, validated like an API request. Sets <see cref="Problems"/>.</summary>
    public ImmutableSortedDictionary<string, string> ValidateAndGetValues()
    {
        var entered = ChannelField.EmptyValues.AddRange(
            from field in ChannelField.All
            let value = this[field.Name].Trim()
            where HasField(field.Name) && (value.Length > 0 || CredentialsToRemove.Contains(field.Name))
            select KeyValuePair.Create(field.Name, value)
        );
        var read = ChannelDocument.Read(ChannelDocument.Write(entered), out var problems);
        Problems = problems;
        return read;
    }
}
