using System.Web;
using Dcron.Core.Connectors;

namespace Dcron.Application.Dkron;

/// <summary>Converts the configuration of Dkron's grpc, nats, rabbitmq and kafka executors to and from
/// Dcron's.</summary>
internal static class DkronConnectors
{
    private const string Base64BodyKey = "message.base64Body",
        ScramMechanismPrefix = "scram-sha-";

    // Maps each Dcron field to its Dkron key. Values are copied unchanged, unless the connector's method converts them.
    private static readonly Dictionary<string, Dictionary<string, string>> ConfigKeysByConnector = new()
    {
        [ConnectorKind.Grpc] = new()
        {
            ["url"] = "url",
            ["body"] = "body",
            ["expectedStatus"] = "expectCode",
        },
        [ConnectorKind.Nats] = new()
        {
            ["url"] = "url",
            ["subject"] = "subject",
            ["body"] = "message",
            ["user"] = "userName",
            ["password"] = "password",
        },
        [ConnectorKind.RabbitMq] = new()
        {
            ["url"] = "url",
            ["exchange"] = "exchange",
            ["routingKey"] = "queue.name",
            ["body"] = "message.body",
            ["contentType"] = "message.content_type",
            ["messageId"] = "message.messageId",
        },
        [ConnectorKind.Kafka] = new()
        {
            ["url"] = "brokerAddress",
            ["topic"] = "topic",
            ["key"] = "key",
            ["body"] = "message",
            ["user"] = "saslUsername",
            ["password"] = "saslPassword",
        },
    };

    private static readonly (string Field, string Key)[] QueueFlags =
    [
        ("durable", "queue.durable"),
        ("autoDelete", "queue.auto_delete"),
        ("exclusive", "queue.exclusive"),
    ];

    /// <exception cref="FormatException">Dkron would accept the configuration, but every run would fail.</exception>
    public static DkronWork FromDkronJob(DkronJob job)
    {
        var keys = ConfigKeysByConnector[job.Executor];
        var work = keys.Aggregate(new ConnectorWork { Connector = job.Executor }, (before, one) =>
            before.With(one.Key, job.GetExecutorSetting(one.Value))
        );
        List<string> notes =
        [
            $"executor '{job.Executor}' is not present in dcrond itself: the job runs on nodes that have dcron-connectors",
        ];
        if (work.Text("url") is { } url)
        {
            work = job.Executor switch
            {
                ConnectorKind.Grpc => ReadGrpc(work, url, job, notes),
                ConnectorKind.Nats => ReadNats(work, url),
                ConnectorKind.RabbitMq => ReadRabbitMq(work, url, job, notes),
                _ => ReadKafka(work, url, job),
            };
        }

        var problems = ConnectorRules
            .Validate(work)
            .Select(problem => $"{keys.GetValueOrDefault(problem.Field, problem.Field)} {problem.Message}")
            .ToList();
        if (problems.Count > 0)
            throw new FormatException(string.Join("; ", problems.Take(5)));
        return new DkronWork(work, job.Executor == ConnectorKind.Grpc ? DkronHttp.ReadTimeout(job) : null, [.. notes]);
    }

    public static ImmutableSortedDictionary<string, string> ToDkronConfig(ConnectorWork work, JobDefinition job)
    {
        var config = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (field, key) in ConfigKeysByConnector[work.Connector])
            if (work.Fields.GetValueOrDefault(field) is { Length: > 0 } value)
                config[key] = value;

        var url = work.Text("url") ?? "";
        switch (work.Connector)
        {
            case ConnectorKind.Grpc:
                config["url"] = url.Replace("http://", "", StringComparison.Ordinal);
                if (work.Headers().Any())
                    config["headers"] = DkronHttp.FormatHeaders(
                        work.Headers().ToImmutableSortedDictionary(h => h.Name, h => h.Value)
                    );
                DkronHttp.AddTimeout(config, job);
                break;
            case ConnectorKind.Nats:
                config["url"] = WithCredentials(url, work.Text("token"), null);
                break;
            case ConnectorKind.RabbitMq:
                config["url"] = WithCredentials(url, work.Text("user"), work.Text("password"));
                if (work.Flag("persistent"))
                    config["message.delivery_mode"] = "2";
                if (work.Flag("base64") && config.Remove("message.body"))
                    config[Base64BodyKey] = work.Text("body")!;
                if (!work.Flag("declareQueue"))
                    break;
                config["queue.create"] = "true";
                foreach (var (_, key) in QueueFlags.Where(flag => work.Flag(flag.Field)))
                    config[key] = "true";
                break;
            default:
                config["brokerAddress"] = string.Join(',', url.Split(',').Select(server => server.Split("://")[^1]));
                if (url.StartsWith("kafkas:", StringComparison.OrdinalIgnoreCase))
                    config["tlsEnable"] = "true";
                if (work.Flag("tls.skipVerify"))
                    config["tlsInsecureSkipVerify"] = "true";
                if (work.Text("user") is not null)
                    config["saslMechanism"] = work.Text("mechanism")!
                        .Replace(ScramMechanismPrefix, "sha", StringComparison.Ordinal);
                break;
        }

        return config.ToImmutable();
    }

    private static ConnectorWork ReadGrpc(ConnectorWork work, string url, DkronJob job, List<string> notes)
    {
        if (!byte.TryParse(work.Text("expectedStatus"), out var code) || code > 16)
            throw new FormatException("expectCode must be a number from 0 to 16");
        var lines = DkronHttp.ParseHeaderLines(job.GetExecutorSetting("headers"))
            ?? throw new FormatException("headers must be a JSON array of texts such as [\"region: eu\"]");
        var headers = lines
            .Where(line => line.Length > 0)
            .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
            .ToList();
        // Reject a header without a colon here. Later validation would quote it in an error, which would reveal its
        // value to viewers.
        if (headers.Exists(parts => parts[0].Contains(' ')))
            throw new FormatException("headers must each be a name, a colon and a value");
        if (headers.RemoveAll(parts => ConnectorRules.IsReservedGrpcHeader(parts[0])) > 0)
            notes.Add("headers: those that gRPC sets itself are left out");
        foreach (var same in headers.GroupBy(parts => parts[0], StringComparer.OrdinalIgnoreCase))
        {
            var values = same.Select(parts => parts.ElementAtOrDefault(1));
            work = work.With(ConnectorWork.Header + same.Key, string.Join(',', values));
        }

        // Dkron also accepts "service.method".
        if (url.Split('/') is [var server, var symbol] && symbol.LastIndexOf('.') is > 0 and var dot)
            url = $"{server}/{symbol[..dot]}/{symbol[(dot + 1)..]}";
        return work.With("url", WithScheme("http", url)).With("expectedStatus", code.ToString());
    }

    private static ConnectorWork ReadNats(ConnectorWork work, string urls)
    {
        var servers = SplitServers(urls).Select(url => SplitCredentials(WithScheme("nats", url))).ToList();
        work = work.With("url", string.Join(',', servers.Select(server => server.Url)));
        // Credentials in the URL take precedence. A user name without a password is a token.
        return servers.Find(server => server.User is not null) switch
        {
            (_, { } token, null) => work.With("token", token).With("user", null).With("password", null),
            (_, { } user, { } password) => work.With("user", user).With("password", password),
            _ => work.Text("user") is null ? work.With("password", null) : work,
        };
    }

    private static ConnectorWork ReadRabbitMq(ConnectorWork work, string url, DkronJob job, List<string> notes)
    {
        var (server, user, password) = SplitCredentials(url);
        if (server.Split('?', 2) is [var before, var query])
        {
            server = before;
            notes.Add("url: of its query only cacertfile has an effect");
            if (server.StartsWith("amqps:", StringComparison.Ordinal))
                work = work.With("tls.caFile", HttpUtility.ParseQueryString(query)["cacertfile"]);
        }

        if (!byte.TryParse(job.GetExecutorSetting("message.delivery_mode") ?? "0", out var mode))
            throw new FormatException("message.delivery_mode must be 0, 1 or 2");
        if (job.GetExecutorSetting(Base64BodyKey) is { } bytes)
        {
            if (work.Text("body") is not null)
                throw new FormatException($"{Base64BodyKey} is given beside message.body; keep one of them");
            if (Base64Text.Decode(bytes) is null)
                throw new FormatException($"{Base64BodyKey} is not base64");
            work = work.With("body", bytes).With("base64", true);
        }

        // Dkron creates the queue for any value but "false", even an empty one.
        if (job.ExecutorConfig!.GetValueOrDefault("queue.create") is not (null or "false"))
            work = QueueFlags.Aggregate(work.With("declareQueue", true), (made, flag) =>
                made.With(flag.Field, DkronJob.IsTrue(job.GetExecutorSetting(flag.Key)))
            );
        if (work.Flag("declareQueue") && !work.Flag("durable") && !work.Flag("exclusive"))
            notes.Add(
                "queue.create: the queue would be transient, which RabbitMQ 4.3 refuses by default; set queue.durable to true"
            );
        // RabbitMQ's tools show the default (unnamed) exchange under this name.
        if (work.Text("exchange") == "amq.default")
            work = work.With("exchange", null);
        return work.With("url", server).With("user", user).With("password", password).With("persistent", mode == 2);
    }

    private static ConnectorWork ReadKafka(ConnectorWork work, string brokers, DkronJob job)
    {
        var tls = job.GetExecutorSetting("tlsEnable") == "true";
        if (tls && job.GetExecutorSetting("tlsInsecureSkipVerify") == "true")
            work = work.With("tls.skipVerify", true);
        // Use the same partition as Dkron, even for a message without a key.
        work = work.With("partitioner", "fnv1a")
            .With("key", work.Text("key") ?? "")
            .With(
                "url",
                string.Join(',', SplitServers(brokers).Select(broker => WithScheme(tls ? "kafkas" : "kafka", broker)))
            );
        if (work.Text("user") is null || work.Text("password") is null)
            return work.With("user", null).With("password", null);
        return job.GetExecutorSetting("saslMechanism") is ("sha256" or "sha512" or "plain") and var mechanism
            ? work.With("mechanism", mechanism.Replace("sha", ScramMechanismPrefix, StringComparison.Ordinal))
            : throw new FormatException("saslMechanism must be sha256, sha512 or plain");
    }

    private static string[] SplitServers(string servers) =>
        servers.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    // In Go, an address with only a port means localhost.
    private static string WithScheme(string scheme, string address) =>
        address.Contains("://", StringComparison.Ordinal)
            ? address
            : $"{scheme}://{(address.StartsWith(':') ? "localhost" : "")}{address}";

    // Viewers can see the URL, so the credentials are stored separately.
    private static (string Url, string? User, string? Password) SplitCredentials(string url)
    {
        if (url.Split("://", 2) is not [var scheme, var rest] || rest.LastIndexOf('@') is not (>= 0 and var at))
            return (url, null, null);
        var account = rest[..at].Split(':', 2);
        var parts = account.Select(part => part.Length > 0 ? Uri.UnescapeDataString(part) : null).ToList();
        return ($"{scheme}://{rest[(at + 1)..]}", parts[0], parts.ElementAtOrDefault(1));
    }

    private static string WithCredentials(string urls, string? user, string? password)
    {
        if (user is null)
            return urls;
        var account = password is null ? Escape(user) : $"{Escape(user)}:{Escape(password)}";
        return urls.Replace("://", $"://{account}@", StringComparison.Ordinal);

        // Asterisks stay unescaped, so that a masked value is recognizable.
        static string Escape(string text) => Uri.EscapeDataString(text).Replace("%2A", "*", StringComparison.Ordinal);
    }
}
