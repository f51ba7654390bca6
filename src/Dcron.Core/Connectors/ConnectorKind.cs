namespace Dcron.Core.Connectors;

/// <summary>A kind of <see cref="ConnectorWork"/>, with its fields other than <c>headers</c> and <c>tls</c>.</summary>
/// <param name="Schemes">The allowed URL schemes. The first is the one without TLS.</param>
public sealed record ConnectorKind(string Name, ImmutableArray<string> Schemes, ImmutableArray<ConnectorField> Fields)
{
    public const string Grpc = "grpc",
        Nats = "nats",
        RabbitMq = "rabbitmq",
        Kafka = "kafka";

    private static readonly ConnectorField BodyField = new("body")
    {
        Most = 256 * 1024,
        Content = true,
        Confidential = true,
    };
    private static readonly ConnectorField Base64Field = CreateFlagField("base64"),
        UserField = CreateCredentialField("user"),
        PasswordField = CreateCredentialField("password");

    public static ImmutableArray<ConnectorKind> All { get; } =
    [
        new(
            Grpc,
            ["http", "https"],
            [
                CreateUrlField("http://billing:9000/billing.Payroll/Close"),
                BodyField,
                new("expectedStatus")
                {
                    Type = FieldType.Whole,
                    Most = 16,
                    Default = "0",
                },
            ]
        ),
        new(
            Nats,
            ["nats", "tls", "ws", "wss"],
            [
                CreateUrlField("nats://bus:4222"),
                UserField,
                PasswordField,
                CreateCredentialField("token"),
                CreateCredentialField("credentials") with
                {
                    Content = true,
                    Revision = 2,
                },
                SinceRevision2(CreateCredentialField("nkeySeed")),
                SinceRevision2(CreateFlagField("tlsHandshakeFirst")),
                new("subject", "payroll.close") { Most = 2048 },
                SinceRevision2(CreateFlagField("jetstream")),
                BodyField,
                Base64Field,
            ]
        ),
        new(
            RabbitMq,
            ["amqp", "amqps"],
            [
                CreateUrlField("amqp://bus:5672/vhost"),
                UserField,
                PasswordField,
                new("exchange"),
                new("routingKey", "payroll") { Empty = true },
                CreateFlagField("mandatory", "true"),
                CreateFlagField("declareQueue"),
                CreateFlagField("durable", "true"),
                CreateFlagField("autoDelete"),
                CreateFlagField("exclusive"),
                new("contentType") { Default = "text/plain" },
                new("messageId"),
                CreateFlagField("persistent", "true"),
                BodyField,
                Base64Field,
            ]
        ),
        new(
            Kafka,
            ["kafka", "kafkas"],
            [
                CreateUrlField("kafka://bus:9092"),
                UserField,
                PasswordField,
                CreateChoiceField("mechanism", "scram-sha-512", "scram-sha-256", "plain"),
                new("topic", "payroll") { Most = 249 },
                BodyField with
                {
                    Name = "key",
                },
                CreateChoiceField("partitioner", "murmur2", "fnv1a"),
                BodyField,
                Base64Field,
            ]
        ),
    ];

    public static IEnumerable<string> Names => All.Select(kind => kind.Name);

    public static ConnectorKind? Find(string name) => All.FirstOrDefault(kind => kind.Name == name);

    public ConnectorField? Field(string name) => Fields.FirstOrDefault(one => one.Name == name);

    private static ConnectorField SinceRevision2(ConnectorField field) => field with { Revision = 2 };

    private static ConnectorField CreateUrlField(string example) => new("url", example) { Most = 8192 };

    private static ConnectorField CreateCredentialField(string name) => new(name) { Most = 8192, Confidential = true };

    private static ConnectorField CreateFlagField(string name, string defaultValue = "false") =>
        new(name) { Type = FieldType.Flag, Default = defaultValue };

    private static ConnectorField CreateChoiceField(string name, params ImmutableArray<string> words) =>
        new(name) { Words = words, Default = words[0] };
}

/// <param name="Example">An example value. A field that has one is required.</param>
public sealed record ConnectorField(string Name, string? Example = null)
{
    public FieldType Type { get; init; }

    public string? Default { get; init; }

    /// <summary>The maximum size of a text in bytes, or the maximum value of a number.</summary>
    public int Most { get; init; } = 255;

    /// <summary>The allowed values. Empty if any text is allowed.</summary>
    public ImmutableArray<string> Words { get; init; } = [];

    /// <summary>Whether the value may have several lines. It may then also be empty.</summary>
    public bool Content { get; init; }

    /// <summary>Whether a single-line value may be empty.</summary>
    public bool Empty { get; init; }

    public bool Confidential { get; init; }

    /// <summary>The connector revision that introduced the field: 1 is release 0.2.0, and 2 is 0.3.0. A node would
    /// ignore unknown fields, so it must not run work of a later revision.</summary>
    public int Revision { get; init; } = 1;
}

public enum FieldType
{
    Text,
    Flag,
    Whole,
}
