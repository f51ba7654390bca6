using System.Text.Json;

namespace Dcron.Core.Channels;

public enum ChannelFieldKind
{
    Text,
    MultilineText,
    List,
    Number,
    Flag,
}

/// <summary>
/// A field of a managed channel. A channel's values map <see cref="Name"/> to text, with one line per list item. The
/// configuration file reader validates them.
/// </summary>
/// <param name="Name">The field's path in the API document, which is also its stored name.</param>
/// <param name="Types">The channel types that have the field, or null for all types.</param>
public sealed record ChannelField(
    string Name,
    ChannelFieldKind Kind = ChannelFieldKind.Text,
    ImmutableArray<string>? Types = null,
    bool IsCredential = false
)
{
    private static readonly ImmutableArray<string> Web = ["slack", "teams", "webhook", "http"],
        Http = ["http"],
        Email = ["email"];

    public static readonly ImmutableSortedDictionary<string, string> NoValues = ImmutableSortedDictionary.Create<
        string,
        string
    >(StringComparer.Ordinal);

    // 'smtp.user' is a credential because some providers use the API token as the user name.
    public static readonly ImmutableArray<ChannelField> All =
    [
        new("type"),
        new("url", Types: Web, IsCredential: true),
        new("headers", ChannelFieldKind.List, Web, IsCredential: true),
        new("secret", Types: Web, IsCredential: true),
        new("method", Types: Http),
        new("body", ChannelFieldKind.MultilineText, Http, IsCredential: true),
        new("maxSize", Types: Web),
        new("to", ChannelFieldKind.List, Email),
        new("jobs", ChannelFieldKind.List),
        new("labels", ChannelFieldKind.List),
        new("exceptLabels", ChannelFieldKind.List),
        new("owners", ChannelFieldKind.List),
        new("kinds", ChannelFieldKind.List),
        new("quietHours"),
        new("timezone"),
        new("group", ChannelFieldKind.Flag),
        new("perHour", ChannelFieldKind.Number),
        new("repeat"),
        new("smtp.host", Types: Email),
        new("smtp.port", ChannelFieldKind.Number, Email),
        new("smtp.security", Types: Email),
        new("smtp.from", Types: Email),
        new("smtp.user", Types: Email, IsCredential: true),
        new("smtp.password", Types: Email, IsCredential: true),
    ];

    public string Key => JsonNamingPolicy.KebabCaseLower.ConvertName(Name);

    /// <summary>Finds a field by its name or configuration key.</summary>
    public static ChannelField? Find(string name) =>
        All.FirstOrDefault(field => field.Name == name || field.Key == name);

    public static ImmutableArray<string> SplitItems(string value) =>
        [.. value.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)];

    public bool AppliesTo(string type) => Types?.Contains(type) != false;
}
