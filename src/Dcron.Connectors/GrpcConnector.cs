using System.Text;
using Dcron.Connectors.Protobuf;
using Dcron.Core.Connectors;
using Dcron.Core.Documents;
using Grpc.Core;
using Grpc.Net.Client;

namespace Dcron.Connectors;

/// <summary>Discovers a gRPC method by server reflection, calls it with the job's JSON, and writes each response as a
/// JSON line.</summary>
public sealed class GrpcConnector : IConnector
{
    public string Kind => ConnectorKind.Grpc;

    public async Task<int?> SendAsync(ConnectorWork work, Action<string> writeLine, CancellationToken stop)
    {
        var url = work.Servers()[0];
        var body = work.Text("body") ?? "";
        if (ConnectorRules.WhyInvalidJson(body) is { } wrong)
            throw new ConnectorException($"not sent: work.body {wrong}");
        var requests = ConnectorRules.ParseGrpcRequests(body);

        // A redirect would bypass dcron.executor.allow.urls.
        using var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            ConnectTimeout = ConnectionSettings.ConnectTimeout,
        };
        handler.SslOptions.RemoteCertificateValidationCallback = ConnectionSettings.CreateCertificateValidator(work);
        var address = url.GetLeftPart(UriPartial.Authority);
        using var channel = GrpcChannel.ForAddress(address, new GrpcChannelOptions { HttpHandler = handler });
        var options = new CallOptions(CreateMetadata(work), cancellationToken: stop);
        var calls = new RawGrpcClient(channel.CreateCallInvoker(), options);
        var service = url.Segments[1].TrimEnd('/');
        var anyTypes = requests.SelectMany(WellKnownTypeRegistry.FindAnyTypeNames);
        var (method, types) = await new GrpcReflectionClient(calls).FindMethodAsync(service, url.Segments[2], anyTypes);

        var answers = new ProtobufToJson(types);
        var status = await calls.CallAsync(
            method.Service.FullName,
            method.Name,
            EncodeRequests(requests, method, types),
            answer => writeLine(answers.Format(method.OutputType, answer))
        );
        var code = (int)status.StatusCode;
        var expected = int.Parse(work.Text("expectedStatus")!);
        var detail = string.IsNullOrEmpty(status.Detail) ? "" : $": {status.Detail}";
        return code == expected
            ? code
            : throw new ConnectorException($"status {code} ({status.StatusCode}), expected {expected}{detail}", code);
    }

    private static List<byte[]> EncodeRequests(List<JsonElement> requests, MethodDescriptor method, TypeRegistry types)
    {
        if (requests.Count == 0 && !method.IsClientStreaming)
            return [Array.Empty<byte>()];
        if (requests.Count > 1 && !method.IsClientStreaming)
            throw new ConnectorException(
                $"not sent: work.body has {requests.Count} requests, and {method.Name} takes one"
            );
        return [.. requests.Select(json => new JsonToProtobuf(types).Encode(method.InputType, json, "work.body"))];
    }

    private static Metadata CreateMetadata(ConnectorWork work)
    {
        var metadata = new Metadata();
        foreach (var (name, value) in work.Headers())
        {
            if (!name.EndsWith(Metadata.BinaryHeaderSuffix, StringComparison.OrdinalIgnoreCase))
                metadata.Add(name, value);
            else
                metadata.Add(name, JsonToProtobuf.FromBase64(value) ?? Encoding.UTF8.GetBytes(value));
        }

        return metadata;
    }
}
