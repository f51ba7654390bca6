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
/// <param name="ChannelTypes">The channel types that have the field, or null for all types.</param>
public sealed record ChannelField(
    string Name,
    ChannelFieldKind Kind = ChannelFieldKind.Text,
    ImmutableArray<string>? ChannelTypes = null,
    bool IsCredential = false
)
{
    private static readonly ImmutableArray<string> UrlChannelTypes = ["slack", "teams", "webhook", "http"],
        HttpChannelTypes = ["http"],
        EmailChannelTypes = ["email"];

    public static readonly ImmutableSortedDictionary<string, string> EmptyValues = ImmutableSortedDictionary.Create<
        string,
        string
    >(StringComparer.Ordinal);

    // 'smtp.user' is a credential because some providers use the API token as the user name.
    public static readonly ImmutableArray<ChannelField> All =
    [
        new("type"),
        new("url", ChannelTypes: UrlChannelTypes, IsCredential: true),
        new("headers", ChannelFieldKind.List, UrlChannelTypes, IsCredential: true),
        new("secret", ChannelTypes: UrlChannelTypes, IsCredential: true),
        new("method", ChannelTypes: HttpChannelTypes),
        new("body", ChannelFieldKind.MultilineText, HttpChannelTypes, IsCredential: true),
        new("maxSize", ChannelTypes: UrlChannelTypes),
        new("to", ChannelFieldKind.List, EmailChannelTypes),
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
        new("smtp.host", ChannelTypes: EmailChannelTypes),
        new("smtp.port", ChannelFieldKind.Number, EmailChannelTypes),
        new("smtp.security", ChannelTypes: EmailChannelTypes),
        new("smtp.from", ChannelTypes: EmailChannelTypes),
        new("smtp.user", ChannelTypes: EmailChannelTypes, IsCredential: true),
        new("smtp.password", ChannelTypes: EmailChannelTypes, IsCredential: true),
    ];

    public string ConfigurationKey => JsonNamingPolicy.KebabCaseLower.ConvertName(Name);

    /// <summary>Finds a field by its name or configuration key.</summary>
    public static ChannelField? Find(string name) =>
        All.FirstOrDefault(field => field.Name == name || field.ConfigurationKey == name);

    public static ImmutableArray<string> SplitItems(string value) =>
        [.. value.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)];

    public bool AppliesTo(string type) => ChannelTypes?.Contains(type) != false;
}
