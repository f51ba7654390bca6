using Dcron.Core.Work;

namespace Dcron.Core.Connectors;

/// <summary>A gRPC call, or a message to a broker. Every node can validate it, but only a node with the connectors
/// installed can run it.</summary>
public sealed record ConnectorWork : WorkSpec
{
    /// <summary>The prefix of header names in <see cref="Fields"/>.</summary>
    public const string Header = "headers.";

    /// <summary>Connector work is stored and sent as <see cref="ForeignWork"/> with this executor prefix, so that older
    /// nodes can read and preserve it.</summary>
    public const string ExecutorPrefix = "dcron-connector:";

    private const string FileContentSuffix = ":content";

    /// <summary>The name of one of <see cref="ConnectorKind.All"/>.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, SupportsFastPath = true)]
    public required string Connector { get; init; }

    /// <summary>Field values by document path, such as <c>tls.caFile</c>. Default values are omitted.</summary>
    [JobField(Secrecy.Custom, OnEdit.Rearm, SupportsFastPath = true)]
    public ImmutableSortedDictionary<string, string> Fields { get; init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    public override string Kind => Connector;

    private ConnectorKind KindDefinition => ConnectorKind.Find(Connector)!;

    internal ConnectorField[] VersionedFields =>
        [
            .. KindDefinition
                .Fields.Where(one => one.Revision > 1 && Fields.ContainsKey(one.Name))
                .OrderByDescending(one => one.Revision),
        ];

    // The name includes the connector revision, so that an older node rejects the work as unsupported instead of
    // running it without a field that it does not know.
    private string ExecutorName =>
        ExecutorPrefix + Connector + (VersionedFields is [var newest, ..] ? $"/{newest.Revision}" : "");

    /// <summary>The field's value or default. Null if it has neither.</summary>
    public string? Text(string field) => Fields.GetValueOrDefault(field) ?? KindDefinition.Field(field)?.Default;

    public bool Flag(string field) => Text(field) == "true";

    public ConnectorWork With(string field, string? value)
    {
        if (value is null || value == KindDefinition.Field(field)?.Default)
            return this with { Fields = Fields.Remove(field) };
        return this with { Fields = Fields.SetItem(field, value) };
    }

    public ConnectorWork With(string field, bool value) => With(field, value ? "true" : "false");

    public IEnumerable<(string Name, string Value)> Headers() =>
        from one in Fields
        where IsHeader(one.Key)
        select (one.Key[Header.Length..], one.Value);

    /// <summary>The fields that may refer to secrets. Only editors can see their values.</summary>
    public IEnumerable<KeyValuePair<string, string>> Confidential() =>
        Fields.Where(one => IsHeader(one.Key) || KindDefinition.Field(one.Key) is { Confidential: true });

    public ConnectorWork WithConfidential(Func<string, string> change) =>
        this with
        {
            Fields = Fields.SetItems(Confidential().Select(one => KeyValuePair.Create(one.Key, change(one.Value)))),
        };

    /// <summary>The fields that are set and name a file on the node. Their names end in <c>File</c>.</summary>
    public IEnumerable<string> FileFields() =>
        Fields.Keys.Where(field => !IsHeader(field) && field.EndsWith("File", StringComparison.Ordinal));

    /// <summary>The content of the file that a field names, or null if the field is not set. The node checks and reads
    /// the file, so connectors never open files.</summary>
    public string? FileContent(string field) => Fields.ContainsKey(field) ? Fields[field + FileContentSuffix] : null;

    public ConnectorWork WithFileContent(string field, string text) =>
        this with
        {
            Fields = Fields.SetItem(field + FileContentSuffix, text),
        };

    /// <summary>The servers in the URL, each with a port. Both the node's access check and the connection use this
    /// list.</summary>
    public IReadOnlyList<Uri> Servers() => ServerUrls.Parse(Text("url") ?? "");

    /// <exception cref="ConnectorException">The body is not valid Base64 after secrets were substituted.</exception>
    public byte[] Body()
    {
        var body = Text("body") ?? "";
        if (!Flag("base64"))
            return Encoding.UTF8.GetBytes(body);
        return Base64Text.Decode(body) ?? throw new ConnectorException("not sent: work.body is not base64");
    }

    public ForeignWork ToForeign() =>
        new()
        {
            Executor = ExecutorName,
            Config = Fields,
            Reason =
                $"this node's release cannot run {Connector} work{(VersionedFields is [var newer, ..] ? $" with {newer.Name}" : "")}: "
                + "upgrade it, and install the connectors",
        };

    /// <summary>Reverses <see cref="ToForeign"/>. Other foreign work is returned unchanged.</summary>
    public static WorkSpec From(ForeignWork work)
    {
        if (!work.Executor.StartsWith(ExecutorPrefix, StringComparison.Ordinal))
            return work;
        if (ConnectorKind.Find(work.Executor[ExecutorPrefix.Length..].Split('/')[0]) is not { } kind)
            return work;
        var fields = work.Config.WithComparers(StringComparer.Ordinal);
        var known = new ConnectorWork { Connector = kind.Name, Fields = fields };
        return known.ExecutorName == work.Executor ? known : work;
    }

    public bool Equals(ConnectorWork? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Connector, Fields.Count);

    private static bool IsHeader(string field) => field.StartsWith(Header, StringComparison.Ordinal);
}
