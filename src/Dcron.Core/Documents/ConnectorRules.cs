using Dcron.Core.Connectors;
using Dcron.Core.Definitions;

namespace Dcron.Core.Documents;

/// <summary>Validates connector work without contacting a server. Job documents and Dkron jobs share these
/// rules.</summary>
public static class ConnectorRules
{
    public const string MissingFieldMessage = "is missing";

    private static readonly string[] NatsAuthenticationFields = ["user", "token", "credentials", "nkeySeed"];

    public static bool IsReservedGrpcHeader(string header) =>
        header.StartsWith("grpc-", StringComparison.OrdinalIgnoreCase)
        || header.ToLowerInvariant()
            is "content-type"
                or "content-length"
                or "connection"
                or "transfer-encoding"
                or "te"
                or "host"
                or "user-agent";

    /// <summary>Parses the body of gRPC work, which is a sequence of JSON requests.</summary>
    /// <exception cref="JsonException"/>
    public static List<JsonElement> ParseGrpcRequests(string body)
    {
        var options = new JsonReaderOptions { AllowMultipleValues = true };
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(body), options);
        var requests = new List<JsonElement>();
        while (reader.Read())
            requests.Add(JsonElement.ParseValue(ref reader));
        return requests;
    }

    /// <summary>Returns the problems, with paths relative to the work. They never quote a value.</summary>
    public static IEnumerable<Problem> Validate(ConnectorWork work)
    {
        var kind = ConnectorKind.Find(work.Connector)!;
        foreach (var field in kind.Fields)
        {
            var wrong =
                work.Fields.TryGetValue(field.Name, out var value) ? WhyInvalid(work, kind, field, value)
                : field.Example is null ? null
                : MissingFieldMessage;
            if (wrong is not null)
                yield return new Problem(field.Name, wrong, field.Example);
        }

        foreach (var (name, value) in work.Headers())
            if (WhyInvalidHeader(work, name, value) is { } wrong)
                yield return new Problem(ConnectorWork.Header + name, wrong);

        var skips = work.Flag("tls.skipVerify");
        var trusts = work.Text("tls.caFile") is not null;
        if (skips && trusts)
            yield return new Problem("tls.caFile", "is not used when skipVerify is true; keep one of them");
        if (!(skips || trusts) || work.Text("url") is not { } url)
            yield break;
        if (ServerUrls.WhyInvalid(url, kind) is null && !ServerUrls.HasTls(work.Servers()[0]))
            yield return new Problem("tls", $"is only used with a url such as {kind.Schemes[1]}://; leave it out");
    }

    public static string? WhyInvalidHeader(ConnectorWork work, string name, string value)
    {
        if (name.Length is 0 or > 128 || !name.All(IsValidNameCharacter))
            return "is not the name of a header, which has letters, digits, '.', '_' and '-'";
        if (work.Connector == ConnectorKind.Grpc && IsReservedGrpcHeader(name))
            return "is a header that the node sets itself; leave it out";
        return value.All(c => c is >= ' ' and <= '~') ? null : "must be one line of ASCII";
    }

    private static string? WhyInvalid(ConnectorWork work, ConnectorKind kind, ConnectorField field, string value) =>
        field.Name switch
        {
            _ when !field.Words.IsEmpty && !field.Words.Contains(value) =>
                $"must be one of {string.Join(", ", field.Words)}",
            "url" => ServerUrls.WhyInvalid(value, kind),
            "subject" when value.Any(char.IsWhiteSpace) || value.Split('.').Any(word => word is "" or "*" or ">") =>
                "must be words with dots between them, without white space or wildcards",
            "topic" when !value.All(IsValidNameCharacter) => "must have only letters, digits, '.', '_' and '-'",
            "password" or "mechanism" when work.Text("user") is null => "is only used with a user; name one",
            "user" when kind.Name == ConnectorKind.Kafka && work.Text("password") is null => "needs a password",
            "token"
            or "credentials"
            or "nkeySeed"
                when NatsAuthenticationFields.First(login => work.Text(login) is not null) is var first
                    && first != field.Name => $"is given beside {first}; keep one of them",
            "credentials" when value.Length == 0 => "must not be empty; leave the field out instead",
            "tlsHandshakeFirst"
                when work.Text("url")?.StartsWith("tls://", StringComparison.OrdinalIgnoreCase) == false =>
                "is only used with a tls:// url",
            "routingKey" when value.Length == 0 && (work.Text("exchange") is null || work.Flag("declareQueue")) =>
                "must name a queue; it can be empty only with an exchange and without declareQueue",
            "durable" or "autoDelete" or "exclusive" when !work.Flag("declareQueue") =>
                "is only used with declareQueue: true",
            // A masked body, or one with secrets, is fully known only on the node that sends it.
            "body"
                when value == SecretNames.Mask || value.Contains(SecretReferences.Prefix, StringComparison.Ordinal) =>
                null,
            "body" when kind.Name == ConnectorKind.Grpc => WhyInvalidJson(value),
            "body" when work.Flag("base64") && Base64Text.Decode(value) is null => "is not base64",
            _ => null,
        };

    public static string? WhyInvalidJson(string body)
    {
        try
        {
            ParseGrpcRequests(body);
            return null;
        }
        catch (JsonException fault)
        {
            return $"is not JSON, at line {fault.LineNumber + 1}, column {fault.BytePositionInLine + 1}";
        }
    }

    private static bool IsValidNameCharacter(char c) => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-';
}
